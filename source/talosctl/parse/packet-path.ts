import * as z from 'zod';
import type { LinkFeatures } from '../../domain/doctor/diagnosed-node.ts';
import { sanitizeMessage } from '../../text/sanitize.ts';
import { type ResourceReader, textSchema } from './resources.ts';

/* The fields come from Talos's pkg/machinery/resources/network/{ethernet_status,nftables_chain}.go. */

/** A feature is "on" or "off", perhaps with a remark such as "[fixed]". YAML 1.1 takes the bare words for booleans. */
const ethernetSchema = z.object({ features: z.record(z.string(), z.union([z.string(), z.boolean()])).nullish() });

export const readLinkFeatures: ResourceReader<readonly LinkFeatures[]> = (resources) =>
  resources.map(({ metadata, spec }) => ({
    link: sanitizeMessage(String(metadata.id)),
    features: Object.fromEntries(
      Object.entries(ethernetSchema.parse(spec).features ?? {}).map(([name, state]) => [
        sanitizeMessage(name),
        typeof state === 'boolean' ? state : state.startsWith('on'),
      ]),
    ),
  }));

const subnetsSchema = z.array(textSchema).nullish();
const ruleSchema = z.object({
  verdict: textSchema.nullish(),
  matchSourceAddress: z
    .object({ includeSubnets: subnetsSchema, excludeSubnets: subnetsSchema, invert: z.boolean().nullish() })
    .nullish(),
  matchLayer4: z
    .object({
      protocol: textSchema,
      matchDestinationPort: z
        .object({ ranges: z.array(z.object({ lo: z.number(), hi: z.number() })).nullish() })
        .nullish(),
    })
    .nullish(),
});
const chainSchema = z.object({ policy: textSchema, rules: z.array(ruleSchema).nullish() });

/** Only the rules with ports come from the user's configuration. */
function describeRule({ verdict, matchSourceAddress: source, matchLayer4 }: z.output<typeof ruleSchema>): string[] {
  const subnets = source?.includeSubnets?.toSorted().join(', ') ?? 'anywhere';
  const except = source?.excludeSubnets?.length ? ` except ${source.excludeSubnets.toSorted().join(', ')}` : '';
  const from = `from ${source?.invert ? 'outside ' : ''}${subnets}${except}`;
  return (matchLayer4?.matchDestinationPort?.ranges ?? []).map(
    ({ lo, hi }) => `${verdict} ${matchLayer4?.protocol} ${lo === hi ? lo : `${lo}-${hi}`} ${from}`,
  );
}

/** Returns the ingress firewall as phrases such as "accept udp 4789 from 10.0.0.0/24". */
export const readFirewallRules: ResourceReader<readonly string[]> = (resources) =>
  resources
    .filter(({ metadata }) => metadata.id === 'ingress')
    .flatMap(({ spec }) => {
      const { policy, rules } = chainSchema.parse(spec);
      return [...(policy === 'drop' ? ['drop by default'] : []), ...(rules ?? []).flatMap(describeRule)];
    });
