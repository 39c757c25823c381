import pLimit from 'p-limit';
import { getLastValue } from '../../domain/loaded.ts';
import type { RecordedHistory } from '../../domain/preflight/survey.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { isImageName } from '../../talosctl/survey-client.ts';
import type { Channel } from '../channel.ts';
import type { ClusterStore } from '../store.ts';
import { createClusterReader, type ReadApiServers } from './cluster-reader.ts';
import {
  createClusterSources,
  type ReadKubernetes,
  type ReadProgramVersion,
  selectControlPlanesToTry,
} from './cluster-sources.ts';
import { createNodeReader } from './node-reader.ts';
import { type ClusterFact, type Result, type SurveyStore, updateSurvey, withPull } from './survey-store.ts';

/** The number is limited because the nodes share the connection to the registry. */
const pullsAtOnce = 8;
const timeLimitMs = 15 * 60_000;

/** `images` maps each node's address to the image that it should pull. */
type PullImages = (
  images: Readonly<Record<string, string>>,
  how?: {
    /** If true, images that were pulled before are pulled again, because Talos removes unused ones. */
    readonly isAgain?: boolean;
    /** Stops these pulls, which then count as failed. */
    readonly signal?: AbortSignal;
  },
) => void;

interface PullOptions {
  readonly survey: SurveyStore;
  readonly client: TalosClient;
  readonly channel: Pick<Channel, 'readFromNodes'>;
  readonly isReadOnly: () => boolean;
  readonly signal: AbortSignal;
}

/**
 * Pulls images ahead of time, to reveal wrong names or registry problems before any node goes down. Images that are
 * already pulled or being pulled are skipped.
 */
function createPuller(options: PullOptions): PullImages {
  const { survey, client, channel, isReadOnly, signal } = options;
  const limit = pLimit(pullsAtOnce);

  function fail(address: string, image: string, message: string): void {
    updateSurvey(survey, (state) => withPull(state, address, image, { state: 'failed', message }));
  }

  function isDone(address: string, image: string, isAgain: boolean): boolean {
    const before = survey.getState().pulls[address];
    if (before?.image !== image || before.pull.state === 'failed') return false;
    return before.pull.state === 'pulling' || !isAgain;
  }

  /** If another image has been requested in the meantime, this result is ignored. */
  const isWanted = (address: string, image: string): boolean => survey.getState().pulls[address]?.image === image;

  async function pull(address: string, image: string, wanted: AbortSignal): Promise<void> {
    if (!isWanted(address, image)) return;
    const { values, errors } = await channel.readFromNodes(
      [address],
      (_, via) => client.pullImage(address, image, via),
      {
        signal: wanted,
        timeoutMs: timeLimitMs,
      },
    );
    if (!isWanted(address, image)) return;
    if (values.has(address)) {
      updateSurvey(survey, (state) => withPull(state, address, image, { state: 'pulled' }));
    } else fail(address, image, errors.get(address)?.message ?? 'talosctl reported nothing');
  }

  return (images, { isAgain = false, signal: until } = {}) => {
    const wanted = until ? AbortSignal.any([signal, until]) : signal;
    for (const [address, image] of Object.entries(images)) {
      if (isDone(address, image, isAgain)) continue;
      if (isReadOnly()) fail(address, image, 'refused: read only');
      else if (!isImageName(image)) fail(address, image, 'refused: not a valid image name');
      else {
        updateSurvey(survey, (state) => withPull(state, address, image, { state: 'pulling' }));
        void limit(() => pull(address, image, wanted));
      }
    }
  };
}

/** Nodes that appear within this time are read together. */
const gatherMs = 100;

/** Reads the data that an upgrade plan needs in addition to the live view's, for as long as it is needed. */
export interface SurveyReader {
  /** Reads everything, then any node that appears, returns or reboots. It does nothing if it is already running. */
  start(): void;
  /** Reads everything again. The known values stay until the new ones arrive. */
  refresh(): void;
  /** Starts or refreshes the survey, and resolves when all data is fresh. It never resolves if it is stopped first. */
  readFresh(): Promise<void>;
  /** Reads only these facts again, and resolves when that has finished. */
  readAgain(facts: readonly ClusterFact[]): Promise<void>;
  /** Pulls the images on their nodes. This is refused if the cluster is read-only. */
  readonly pull: PullImages;
  /** Reads the admin kubeconfig from one of these control planes. It must never be shown, logged or saved. */
  readKubeconfig(controlPlanes: readonly string[], signal: AbortSignal): Promise<Result<string>>;
  /** Returns the configured talosctl's version, reading it if necessary, or null if talosctl does not report it. */
  programVersion(signal: AbortSignal): Promise<string | null>;
  /** Ends all child processes. The data is retained, and `start` resumes reading. */
  stop(): void;
  /** Returns whether everything has been read from the responding nodes. */
  isComplete(): boolean;
  /** Resolves when the survey is complete. It never resolves if the survey is stopped first. */
  whenComplete(): Promise<void>;
}

export interface SurveyOptions {
  readonly survey: SurveyStore;
  readonly cluster: ClusterStore;
  readonly client: TalosClient;
  readonly channel: Pick<Channel, 'readFromNodes' | 'follow'>;
  readonly readProgramVersion: ReadProgramVersion;
  readonly readKubernetes: ReadKubernetes;
  readonly readApiServers: ReadApiServers;
  /** Reads past events from the audit log and the timeline. */
  readonly readPast?: () => RecordedHistory;
}

/** A session lasts from one `start` to the next `stop`. */
interface Session {
  readonly again: () => void;
  readonly readAgain: SurveyReader['readAgain'];
  readonly pull: SurveyReader['pull'];
  readonly stop: () => void;
  readonly isComplete: () => boolean;
}

function begin(options: SurveyOptions, onChange: () => void): Session {
  const { survey, cluster } = options;
  const abort = new AbortController();
  const parts = { ...options, signal: abort.signal, onIdle: onChange };
  const nodes = createNodeReader(parts);
  const whole = createClusterReader(parts);
  let timer: NodeJS.Timeout | null = null;
  const scan = (): void => {
    timer = null;
    nodes.scan();
    whole.scan();
    onChange();
  };
  const unsubscribe = cluster.subscribe(() => {
    timer ??= setTimeout(scan, gatherMs);
  });
  return {
    again() {
      nodes.again();
      whole.again();
    },
    readAgain: whole.readAgain,
    pull: createPuller({ ...parts, survey, isReadOnly: () => cluster.getState().readOnly }),
    stop() {
      clearTimeout(timer ?? undefined);
      unsubscribe();
      abort.abort();
    },
    isComplete: () => nodes.isComplete() && whole.isComplete(),
  };
}

export function createSurvey(options: SurveyOptions): SurveyReader {
  let session: Session | null = null;
  const listeners = new Set<() => void>();

  const isComplete = (): boolean => session?.isComplete() ?? false;
  function notifyIfComplete(): void {
    if (listeners.size === 0 || !isComplete()) return;
    const waiting = [...listeners];
    listeners.clear();
    for (const resolve of waiting) resolve();
  }

  function start(): void {
    if (session) return;
    session = begin(options, notifyIfComplete);
    session.again();
  }

  function whenComplete(): Promise<void> {
    return new Promise((resolve) => {
      listeners.add(resolve);
      notifyIfComplete();
    });
  }

  return {
    start,
    refresh: () => session?.again(),
    readFresh() {
      if (session) session.again();
      else start();
      return whenComplete();
    },
    async readAgain(facts) {
      start();
      await session?.readAgain(facts);
    },
    pull: (images, how) => session?.pull(images, how),
    readKubeconfig: (controlPlanes, signal) => createClusterSources({ ...options, signal }).kubeconfig(controlPlanes),
    async programVersion(signal) {
      const known = (): string | null => {
        const [program] = options.survey.getState().cluster.programs;
        return program ? getLastValue(program.version) : null;
      };
      if (known() === null) await createClusterSources({ ...options, signal }).readPrograms();
      return known();
    },
    stop() {
      session?.stop();
      session = null;
    },
    isComplete,
    whenComplete,
  };
}

/** Returns false if the survey is not complete within `deadlineMs`. The store then holds partial data. */
export async function whenSurveyed(reader: SurveyReader, deadlineMs: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), deadlineMs);
  void reader.whenComplete().then(() => resolve(true));
  const isComplete = await promise;
  clearTimeout(timer);
  return isComplete;
}

/** Reads the admin kubeconfig from a control plane that is currently running. */
export async function kubeconfigNow(
  survey: Pick<SurveyReader, 'readKubeconfig' | 'programVersion'>,
  cluster: ClusterStore,
  signal: AbortSignal,
): Promise<Result<string>> {
  // The command for getting the kubeconfig depends on the version of talosctl.
  await survey.programVersion(signal);
  return survey.readKubeconfig(selectControlPlanesToTry(cluster.getState()) ?? [], signal);
}
