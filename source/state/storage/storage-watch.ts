import { isDeepStrictEqual } from 'node:util';
import type { Failure } from '../../domain/base/failure.ts';
import { withResult } from '../../domain/base/freshness.ts';
import { getLastList, loadingState } from '../../domain/base/loaded.ts';
import { listUnavailableData } from '../../domain/health/storage-checks.ts';
import type { StorageReading } from '../../domain/storage/types.ts';
import { AppError } from '../../text/errors.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import { type ClusterStore, updateStore } from '../store.ts';

/** Updates `ClusterState.storage`. It starts no talosctl, because callers pass a kubeconfig they already have. */
export interface StorageWatch {
  /** Reads now, and then periodically while a storage system is installed. Errors go to the store. */
  read(kubeconfig: string, timeoutMs: number): Promise<void>;
  /** Records the reason that Kubernetes cannot be read. */
  fail(error: Failure): void;
  whenRead(): Promise<void>;
  stop(): void;
}

/** @throws AppError if the Kubernetes API cannot be reached */
type StorageSystemsReader = (kubeconfig: string, limits: ApiCallLimits) => Promise<readonly StorageReading[]>;

const pollIntervalMs = 120_000;
/** Polling is faster while data is unavailable, so that the cluster stops showing as unhealthy soon after recovery. */
const unavailablePollIntervalMs = 30_000;

export function watchStorage(cluster: ClusterStore, readSystems: StorageSystemsReader): StorageWatch {
  const stopped = new AbortController();
  const { signal } = stopped;
  let timer: NodeJS.Timeout | undefined;
  let inProgress: Promise<void> | undefined;

  function saveResult(result: { readonly value: readonly StorageReading[] } | { readonly problem: Failure }): void {
    if (signal.aborted) return;
    updateStore(cluster, (state) => {
      const before = state.storage ?? loadingState;
      const storage = withResult(before, result, Date.now(), isDeepStrictEqual);
      return storage === before ? state : { ...state, storage };
    });
  }

  async function readOnce(kubeconfig: string, timeoutMs: number): Promise<void> {
    clearTimeout(timer);
    try {
      saveResult({ value: await readSystems(kubeconfig, { signal, timeoutMs }) });
    } catch (error) {
      if (!(error instanceof AppError)) throw error;
      saveResult({ problem: error.toFailure() });
    }
    const { storage = loadingState } = cluster.getState();
    if (getLastList(storage).length === 0 || signal.aborted) return;
    const waitMs = listUnavailableData(storage).length > 0 ? unavailablePollIntervalMs : pollIntervalMs;
    timer = setTimeout(() => void read(kubeconfig, timeoutMs), waitMs);
  }

  function read(kubeconfig: string, timeoutMs: number): Promise<void> {
    inProgress ??= readOnce(kubeconfig, timeoutMs).finally(() => {
      inProgress = undefined;
    });
    return inProgress;
  }

  return {
    read,
    fail: (error) => saveResult({ problem: error }),
    whenRead: async () => inProgress,
    stop() {
      stopped.abort();
      clearTimeout(timer);
    },
  };
}
