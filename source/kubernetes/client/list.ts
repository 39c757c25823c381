import * as z from 'zod';
import type { KubernetesClient } from './api.ts';
import { responseTooLargeError, unreadableResponseError } from './failures.ts';
import { maxListedObjects } from './requests.ts';

interface ListRequest<T extends z.ZodType> {
  /** The path has the form "/api/v1/pods". */
  readonly path: string;
  /** Error messages use this name, e.g. "pods". */
  readonly resource: string;
  /** The selector has the form "status.phase!=Failed". If it is null, all items are listed. */
  readonly fieldSelector?: string | null;
  /** The selector has the form "app=web". */
  readonly labelSelector?: string;
  readonly item: T;
}

/** Pages are kept small, because a pod's JSON can be 20 kB and each page is parsed in one go. */
const itemsPerPage = 250;

/**
 * Reads all items of a list, page by page. A list that expires halfway is read once more from the start.
 * @throws AppError if the server responds with an error or the list expires again
 */
export async function readResourceList<T extends z.ZodType>(
  api: KubernetesClient,
  list: ListRequest<T>,
): Promise<readonly z.output<T>[]> {
  const items = (await readPages(api, list)) ?? (await readPages(api, list));
  if (!items) throw unreadableResponseError(api.connection, list.resource, false);
  return items;
}

/** Returns null if a page has expired (410). */
async function readPages<T extends z.ZodType>(
  api: KubernetesClient,
  list: ListRequest<T>,
): Promise<readonly z.output<T>[] | null> {
  const { path, resource, item } = list;
  const schema = z.object({
    metadata: z.object({ continue: z.string().nullish() }).nullish(),
    items: z.array(item).nullable(),
  });
  const items: z.output<T>[] = [];
  let continueToken = '';
  for (let page = 0; page * itemsPerPage < maxListedObjects; page += 1) {
    const response = await api.get(`${path}?${buildListQuery(list, continueToken)}`, resource);
    if (response === null) return null;
    const { success, data } = schema.safeParse(response);
    if (!success) throw unreadableResponseError(api.connection, resource, false);
    for (const item of data.items ?? []) items.push(item);
    continueToken = data.metadata?.continue ?? '';
    if (continueToken === '') return items;
  }
  throw responseTooLargeError(api.connection, `more than ${maxListedObjects} ${resource}`);
}

function buildListQuery({ fieldSelector, labelSelector }: ListRequest<z.ZodType>, continueToken: string): string {
  return new URLSearchParams({
    limit: String(itemsPerPage),
    ...(fieldSelector && { fieldSelector }),
    ...(labelSelector === undefined ? {} : { labelSelector }),
    ...(continueToken === '' ? {} : { continue: continueToken }),
  }).toString();
}
