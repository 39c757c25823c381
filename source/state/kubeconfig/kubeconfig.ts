import { createStore } from 'zustand/vanilla';
import type { Failure } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import { planKubeconfig } from '../../domain/kubeconfig/plan-kubeconfig.ts';
import type {
  AdminKubeconfig,
  AdminKubeconfigInfo,
  KubeconfigPlan,
  KubeconfigWriteOptions,
  OtherKubeconfigFile,
} from '../../domain/kubeconfig/types.ts';
import { AppError } from '../../text/errors.ts';
import type { ClusterState } from '../cluster.ts';
import type { DataSource } from '../data-source.ts';
import { waitForState } from '../pause.ts';
import { explainNoControlPlane, selectControlPlanesToTry } from '../preflight/cluster-sources.ts';
import type { SurveyReader } from '../preflight/survey.ts';
import type { ClusterStore } from '../store.ts';
import { type AtomicFileWriters, type KubeconfigTarget, readTargetFile, writeTargetFile } from './kubeconfig-target.ts';

export interface KubeconfigRequest extends KubeconfigWriteOptions {
  /** The path is absolute. */
  readonly path: string;
}

export interface KubeconfigPreview {
  readonly request: KubeconfigRequest;
  /** The file's real path, with symbolic links resolved. */
  readonly path: string;
  /** Null if no plan could be made, in which case `problem` gives the reason. */
  readonly plan: KubeconfigPlan | null;
  readonly problem: string | null;
}

/** The state of the kubeconfig page. It contains no secrets. */
export interface KubeconfigState {
  readonly isReading: boolean;
  readonly offered: AdminKubeconfigInfo | null;
  /** The reason why the kubeconfig could not be read from the cluster. */
  readonly failure: Failure | null;
  /** The preview of the last request, or null while that is being checked. */
  readonly preview: KubeconfigPreview | null;
}

/** The result of writing, or the reason why nothing was written. */
export type KubeconfigWriteResult =
  | { readonly path: string; readonly backup: string | null; readonly plan: KubeconfigPlan }
  | { readonly problem: string };

/** Holds the cluster's kubeconfig in memory until it is written. */
export interface KubeconfigExporter extends DataSource<KubeconfigState> {
  open(): Promise<void>;
  /** Checks what a request would do. */
  loadPreview(request: KubeconfigRequest): Promise<void>;
  /** Writes the kubeconfig as the last `loadPreview` previewed it. Concurrent calls share the same write. */
  write(): Promise<KubeconfigWriteResult>;
  /** Returns the whole kubeconfig, for standard output only, or null if it has not been read. */
  print(contextName: string | null): string | null;
  /** Discards the kubeconfig and stops reading. */
  close(): void;
}

export interface ExporterOptions {
  readonly cluster: ClusterStore;
  readonly survey: Pick<SurveyReader, 'readKubeconfig' | 'programVersion'>;
  /** @throws AppError `configuration` if the text is not a kubeconfig. */
  readonly openOffer: (text: string) => AdminKubeconfig | Promise<AdminKubeconfig>;
  readonly writers: AtomicFileWriters;
  /** The absolute paths, in order, of the files in KUBECONFIG, which kubectl merges. */
  readonly listed: readonly string[];
  /** Explains why a file could not be read or written, and what to do about it. */
  readonly describeFileError: (error: unknown) => { readonly reason: string; readonly next: string };
  /** Returns the time in ms since the epoch. */
}

const initialKubeconfigState: KubeconfigState = { isReading: false, offered: null, failure: null, preview: null };

const controlPlaneTimeoutMs = 30_000;

/** Tries the control planes in turn until one returns the kubeconfig. */
async function fetchKubeconfigText(
  { cluster, survey }: ExporterOptions,
  signal: AbortSignal,
): Promise<ReadResult<string>> {
  const tried = new Set<string>();
  let failure: Failure | null = null;
  // The command for getting the kubeconfig depends on the version of talosctl.
  await survey.programVersion(signal);
  const isKnown = (state: ClusterState): boolean => selectControlPlanesToTry(state, tried) !== null;
  const until = AbortSignal.any([signal, AbortSignal.timeout(controlPlaneTimeoutMs)]);
  for (;;) {
    await waitForState(cluster, isKnown, until);
    const controlPlanes = selectControlPlanesToTry(cluster.getState(), tried) ?? [];
    if (controlPlanes.length === 0 || signal.aborted)
      return { problem: failure ?? explainNoControlPlane(cluster.getState()) };
    const result = await survey.readKubeconfig(controlPlanes, signal, true);
    if (!('problem' in result)) return result;
    failure ??= result.problem;
    for (const controlPlane of controlPlanes) tried.add(controlPlane);
  }
}

async function loadAdminKubeconfig(options: ExporterOptions, signal: AbortSignal): Promise<AdminKubeconfig | Failure> {
  const result = await fetchKubeconfigText(options, signal);
  if ('problem' in result) return result.problem;
  try {
    return await options.openOffer(result.value);
  } catch (error) {
    if (error instanceof AppError) return error.toFailure();
    throw error;
  }
}

/**
 * Summarises the other files in KUBECONFIG. Returns nothing if the target is not one of the listed files.
 * @throws AppError `configuration`, with the file's path, if one cannot be read.
 */
async function readOtherKubeconfigs(
  { path }: KubeconfigTarget,
  listed: readonly string[],
  offer: AdminKubeconfig,
): Promise<readonly OtherKubeconfigFile[]> {
  const read = async (file: string) => ({ file, target: await withPathInErrors(file, () => readTargetFile(file)) });
  const all = await Promise.all(listed.map(read));
  const own = all.findIndex(({ target }) => target.path === path);
  if (own === -1) return [];
  const others = all.map(async ({ file, target }, index) => {
    const { text } = target;
    if (text === null || target.path === path) return [];
    const summary = await withPathInErrors(file, async () => offer.summarise(text));
    return [{ ...summary, path: file, isEarlier: index < own }];
  });
  return (await Promise.all(others)).flat();
}

/** An error about a file other than the one that the user entered must include its path. */
async function withPathInErrors<T>(file: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    throw new AppError(error.kind, `${file} in KUBECONFIG: ${error.message}`, error.hint);
  }
}

export function createKubeconfigExporter(options: ExporterOptions): KubeconfigExporter {
  const { writers, listed, describeFileError } = options;
  const store = createStore<KubeconfigState>()(() => initialKubeconfigState);
  let offer: AdminKubeconfig | null = null;
  let checked: { readonly target: KubeconfigTarget; readonly plan: KubeconfigPlan } | null = null;
  let session = new AbortController();
  let previewCount = 0;
  let writing: Promise<KubeconfigWriteResult> | null = null;

  /** @throws the error itself if it is a bug rather than an AppError or a file system error. */
  function describeError(error: unknown): string {
    if (error instanceof AppError) return [error.message, ...(error.hint ? [error.hint] : [])].join(': ');
    const { reason, next } = describeFileError(error);
    return `${reason}. ${next}`;
  }

  async function preview(request: KubeconfigRequest): Promise<void> {
    previewCount += 1;
    const own = previewCount;
    checked = null;
    store.setState({ preview: null });
    let result: KubeconfigPreview;
    try {
      const target = await readTargetFile(request.path);
      if (own !== previewCount || !offer) return;
      const { text } = target;
      const isSummarised = text !== null && request.mode === 'merge';
      const existing = isSummarised ? offer.summarise(text) : text === null ? null : emptyKubeconfigSummary;
      const plan = planKubeconfig(offer.offered, existing, request, await readOtherKubeconfigs(target, listed, offer));
      if (own !== previewCount) return;
      checked = { target, plan };
      result = { request, path: target.path, plan, problem: null };
    } catch (error) {
      result = { request, path: request.path, plan: null, problem: describeError(error) };
    }
    if (own === previewCount) store.setState({ preview: result });
  }

  async function write(): Promise<KubeconfigWriteResult> {
    if (!offer || !checked) return { problem: 'not checked yet' };
    const { target, plan } = checked;
    if (plan.blocked !== null) return { problem: plan.blocked };
    const isOwn = store.getState().preview?.request.mode === 'own';
    try {
      const text = offer.merged(isOwn ? null : target.text, plan);
      const backup = await writeTargetFile(target, text, { writers, needsBackup: plan.replaces });
      return { path: target.path, backup, plan };
    } catch (error) {
      return { problem: `not written: ${describeError(error)}` };
    }
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    loadPreview: preview,
    async open() {
      session.abort();
      const own = new AbortController();
      session = own;
      offer = null;
      store.setState({ ...initialKubeconfigState, isReading: true });
      const response = await loadAdminKubeconfig(options, own.signal);
      if (own.signal.aborted) return;
      if ('offered' in response) offer = response;
      const failure = 'offered' in response ? null : response;
      store.setState({ isReading: false, offered: offer?.offered ?? null, failure });
    },
    write() {
      writing ??= write().finally(() => {
        writing = null;
      });
      return writing;
    },
    print(contextName) {
      if (!offer) return null;
      const preferences = { mode: 'own', contextName, makesCurrent: true, overwrites: false } as const;
      return offer.merged(null, planKubeconfig(offer.offered, null, preferences));
    },
    close() {
      session.abort();
      previewCount += 1;
      offer = null;
      checked = null;
      store.setState(initialKubeconfigState, true);
    },
  };
}

/** This stands in for a file that will be replaced entirely, since its content does not matter. */
const emptyKubeconfigSummary = { clusters: [], users: [], contexts: [], current: null } as const;
