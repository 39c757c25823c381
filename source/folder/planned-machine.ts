import * as z from 'zod';
import type { PlannedLink, PlannedMachine } from '../domain/doctor/machine/planned-machines.ts';
import { getConfigFacts } from '../domain/drift/configuration-facts.ts';
import type { ConfigDocument } from '../domain/drift/difference.ts';
import { readOldSetting, readSetting } from '../domain/talos/setting-places.ts';
import { sanitizeLine } from '../text/sanitize.ts';

const textSchema = z.string().transform((text) => sanitizeLine(text));
const optionalText = textSchema
  .nullish()
  .catch(null)
  .transform((text) => text || null);
const listOf = <T extends z.ZodType>(item: T) => z.array(item).catch([]);

const interfaceSchema = z
  .looseObject({
    interface: optionalText,
    addresses: listOf(textSchema),
    routes: listOf(z.object({ network: optionalText, gateway: optionalText })),
    dhcp: z.boolean().catch(false),
  })
  .transform(
    (linkDocument): PlannedLink => ({
      name: ['bond', 'bridge', 'wireguard', 'dummy', 'ignore'].some((key) => linkDocument[key])
        ? null
        : linkDocument.interface,
      addresses: linkDocument.addresses,
      routes: linkDocument.routes.map(({ network, gateway }) => ({ destination: network, gateway })),
      hasDhcp: linkDocument.dhcp,
    }),
  );

const linkConfigSchema = z.object({
  addresses: listOf(z.object({ address: textSchema })),
  routes: listOf(z.object({ destination: optionalText, gateway: optionalText })),
});

function listDocumentLinks(documents: readonly ConfigDocument[]): readonly PlannedLink[] {
  const listNames = (kind: string) => documents.flatMap((document) => (document.kind === kind ? document.name : []));
  const aliases = listNames('LinkAliasConfig');
  return documents
    .filter(({ kind }) => ['LinkConfig', 'BondConfig', 'BridgeConfig', 'VLANConfig'].includes(kind))
    .map(({ kind, name, value }) => {
      const { addresses, routes } = linkConfigSchema.parse(value);
      return {
        name: kind === 'LinkConfig' && aliases.length === 0 ? optionalText.parse(name) : null,
        addresses: addresses.map(({ address }) => address),
        routes,
        hasDhcp: listNames('DHCPv4Config').includes(name),
      };
    });
}

export function toPlannedMachine(file: string, documents: readonly ConfigDocument[]): PlannedMachine {
  return {
    ...getConfigFacts(documents),
    file: sanitizeLine(file),
    installDisk: readSetting(documents, 'diskSelector')
      ? null
      : optionalText.parse(readOldSetting(documents, 'installDisk')),
    links: [...listOf(interfaceSchema).parse(readOldSetting(documents, 'interfaces')), ...listDocumentLinks(documents)],
  };
}
