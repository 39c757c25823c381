import * as z from 'zod';
import { compareMinors } from '../domain/minors.ts';
import { counted } from '../domain/words.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type Api, type Limits, withApi } from './api.ts';
import { unreadable } from './failures.ts';

/** The text of a list with at most one item in it. */
const countSchema = z
  .string()
  .transform((text, context): unknown => {
    try {
      return JSON.parse(text);
    } catch {
      context.addIssue('no JSON');
      return z.NEVER;
    }
  })
  .pipe(
    z.object({
      metadata: z.object({ remainingItemCount: z.number().nullish() }).nullish(),
      items: z.array(z.unknown()).nullable(),
    }),
  );

/** How many objects there are; 0 for a resource that this Kubernetes does not have. */
async function countOf(api: Api, resource: string): Promise<number> {
  const text = await api.text(`/apis/${resource}?limit=1`, resource);
  if (text === null) return 0;
  const { success, data } = countSchema.safeParse(text);
  if (!success) throw unreadable(api.connection, resource, false);
  return (data.items?.length ?? 0) + (data.metadata?.remainingItemCount ?? 0);
}

/** The API server notes who was asked for, and when it goes: `NAME{group="…",removed_release="1.32",resource="…",…} 1`. */
const requested = /^apiserver_requested_deprecated_apis\{(.*)\}/gm;

/** The requested resources that these minors no longer have, e.g. "flowschemas of flowcontrol.apiserver.k8s.io/v1beta3". */
export function requestedApis(metrics: string, from: string, to: string): readonly string[] {
  const found = [...metrics.matchAll(requested)].flatMap(([, labels = '']) => {
    const {
      group,
      version,
      resource,
      removed_release: removed = '',
    } = Object.fromEntries(
      [...labels.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value]),
    ) as Readonly<Record<string, string>>;
    const isRemoved = compareMinors(removed, from) > 0 && compareMinors(removed, to) <= 0;
    return isRemoved ? [sanitizeLine(`${resource} of ${group}/${version}`)] : [];
  });
  return [...new Set(found)];
}

/** What the cluster still uses, and Kubernetes loses on its way from one minor to the other. */
export interface ApisInUse {
  /** Something has asked this API server for it since that has started. */
  readonly requested: readonly string[];
  /** With the number of objects, which are lost. */
  readonly lost: readonly string[];
}

/**
 * Reads which removed APIs are in use. Changes nothing.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @param resources - of which the objects are counted
 * @throws AppError with a remedy; never contains a secret.
 */
export function readApisInUse(
  kubeconfig: string,
  [from, to]: readonly [from: string, to: string],
  resources: readonly string[],
  limits: Limits,
): Promise<ApisInUse> {
  return withApi(kubeconfig, limits, async (api) => {
    const metrics = await api.text('/metrics', 'metrics');
    // Every API server has metrics of its own; without any, this is some other answer.
    if (metrics === null || !/^apiserver_/m.test(metrics)) throw unreadable(api.connection, 'metrics', false);
    const counts = await Promise.all(resources.map((one) => countOf(api, one)));
    return {
      requested: requestedApis(metrics, from, to),
      lost: resources.flatMap((resource, index) =>
        counts[index] ? [`${counted(counts[index], 'object')} of ${resource}`] : [],
      ),
    };
  });
}
