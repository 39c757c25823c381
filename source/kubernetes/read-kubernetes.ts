import * as z from 'zod';
import type { KubernetesMachine } from '../domain/kubernetes-nodes.ts';
import { reportDisruptions } from '../domain/preflight/disruptions.ts';
import type { KubernetesReport } from '../domain/preflight/survey.ts';
import { withVirtualMachines } from '../domain/preflight/virtual-machines.ts';
import { uncheckedStorage } from '../domain/storage/drivers.ts';
import type { CoreObjects } from '../domain/storage/systems/system.ts';
import type { StorageReading } from '../domain/storage/types.ts';
import { readAddOns } from './add-ons.ts';
import { type Api, type Limits, withApi } from './api.ts';
import { tooMuch, unreadable } from './failures.ts';
import { budgetSchema, machineSchema, nodeSchema, podSchema } from './schemas.ts';
import { findGroups, readSystems, undiscovered } from './storage-systems.ts';

/** What is read of one kind of resource. */
interface List<T extends z.ZodType> {
  /** As in "/api/v1/pods". */
  readonly path: string;
  /** For the messages, as in "pods". */
  readonly resource: string;
  /** As in "status.phase!=Failed"; null for all there are. */
  readonly fieldSelector: string | null;
  /** As in "app=web". */
  readonly labelSelector?: string;
  readonly item: T;
}

/** Items a page: a pod takes up to 20 kB, and a page is parsed in one go. */
const pageSize = 250;

/** 250 000 items: more than any cluster has, less than a server that never comes to an end. */
const mostPages = 1000;

/**
 * All items of a list, page by page. A list that expires halfway is read once more from the start.
 *
 * @throws AppError for what the server answers otherwise, and when the list is too old again.
 */
export async function readList<T extends z.ZodType>(api: Api, list: List<T>): Promise<readonly z.output<T>[]> {
  const items = (await readPages(api, list)) ?? (await readPages(api, list));
  if (!items) throw unreadable(api.connection, list.resource, false);
  return items;
}

/** null if a page has expired (410). */
async function readPages<T extends z.ZodType>(api: Api, list: List<T>): Promise<readonly z.output<T>[] | null> {
  const { path, resource, item } = list;
  const schema = z.object({
    metadata: z.object({ continue: z.string().nullish() }).nullish(),
    items: z.array(item).nullable(),
  });
  const items: z.output<T>[] = [];
  let next = '';
  for (let page = 0; page < mostPages; page += 1) {
    const answer = await api.get(`${path}?${query(list, next)}`, resource);
    if (answer === null) return null;
    const { success, data } = schema.safeParse(answer);
    if (!success) throw unreadable(api.connection, resource, false);
    for (const one of data.items ?? []) items.push(one);
    next = data.metadata?.continue ?? '';
    if (next === '') return items;
  }
  throw tooMuch(api.connection);
}

function query({ fieldSelector, labelSelector }: List<z.ZodType>, next: string): string {
  return new URLSearchParams({
    limit: String(pageSize),
    ...(fieldSelector === null ? {} : { fieldSelector }),
    ...(labelSelector === undefined ? {} : { labelSelector }),
    ...(next === '' ? {} : { continue: next }),
  }).toString();
}

export const nodesList = {
  path: '/api/v1/nodes',
  resource: 'nodes',
  fieldSelector: null,
  item: nodeSchema,
} as const;

export const podsList = {
  path: '/api/v1/pods',
  resource: 'pods',
  // Ended pods of jobs can be by far the most, and no drain waits for them.
  fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed',
  item: podSchema,
} as const;

const budgets = {
  path: '/apis/policy/v1/poddisruptionbudgets',
  resource: 'poddisruptionbudgets',
  fieldSelector: null,
  item: budgetSchema,
} as const;

/**
 * Reads what a drain needs to know, with three lists from the API server, and then the storage systems and other add-ons. Changes nothing.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @throws AppError with a remedy; never contains a secret.
 */
export function readKubernetes(kubeconfig: string, limits: Limits): Promise<KubernetesReport> {
  return withApi(kubeconfig, limits, async (api) => {
    const [listed, running, budgeted, found] = await Promise.all([
      readList(api, nodesList),
      readList(api, podsList),
      readList(api, budgets),
      // The API server responds if the lists arrive, so a failure here only makes the storage unknown.
      findGroups(api).catch(undiscovered),
    ]);
    const core = { nodes: listed, pods: running, budgets: budgeted, now: api.now() };
    const [storage, { drivers, instances, upgraders, unread }] = await Promise.all([
      readSystems(found, { list: (list) => readList(api, list), core: async () => core }),
      readAddOns('groups' in found ? found.groups : null, (list) => readList(api, list)),
    ]);
    const unchecked = uncheckedStorage(
      drivers,
      storage.map(({ id }) => id),
    );
    return {
      ...withVirtualMachines(reportDisruptions(core), instances, running),
      ...(storage.length > 0 && { storage }),
      ...(unchecked.length > 0 && { uncheckedStorage: unchecked }),
      ...(drivers.length > 0 && { drivers: drivers.map(({ name }) => name) }),
      ...(upgraders.length > 0 && { upgraders }),
      ...(Object.keys(unread).length > 0 && { unread }),
    };
  });
}

/**
 * Reads only the storage systems and database operators. A cluster without any costs one request. Changes nothing.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @throws AppError if the API server does not respond; a system that cannot be read has a `problem` instead.
 */
export function readStorage(kubeconfig: string, limits: Limits): Promise<readonly StorageReading[]> {
  return withApi(kubeconfig, limits, async (api) => {
    let shared: Promise<Omit<CoreObjects, 'pods' | 'now'>> | undefined;
    const readShared = async () => {
      const [nodes, budgeted] = await Promise.all([readList(api, nodesList), readList(api, budgets)]);
      return { nodes, budgets: budgeted };
    };
    return readSystems(await findGroups(api), {
      list: (list) => readList(api, list),
      async core(labelSelector) {
        shared ??= readShared();
        const selected = labelSelector === null ? [] : readList(api, { ...podsList, labelSelector });
        const [rest, pods] = await Promise.all([shared, selected]);
        return { ...rest, pods, now: api.now() };
      },
    });
  });
}

/**
 * The machines that have a Node object. Changes nothing.
 *
 * @param kubeconfig - from `talosctl kubeconfig`; it is neither kept nor written anywhere.
 * @throws AppError with a remedy; never contains a secret.
 */
export function listMachines(kubeconfig: string, limits: Limits): Promise<readonly KubernetesMachine[]> {
  return withApi(kubeconfig, limits, (api) => readList(api, { ...nodesList, item: machineSchema }));
}
