import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { createStore } from 'zustand/vanilla';
import { getNodeRole } from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { withPrivateFolder } from '../../talosctl/private-file.ts';
import { AppError } from '../../text/errors.ts';
import type { DataSource } from '../data-source.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { type AtomicFileWriters, readTargetFile, writeTargetFile } from '../kubeconfig/kubeconfig-target.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';

export type RenewalState =
  | { readonly kind: 'idle' }
  | { readonly kind: 'running' }
  /** The talosconfig has the new certificate, and `backup` is the path of the old file. */
  | { readonly kind: 'done'; readonly backup: string | null }
  /** The talosconfig is unchanged. */
  | { readonly kind: 'failed'; readonly problem: string; readonly hint: string | null };

export interface CertificateRenewer extends DataSource<RenewalState> {
  /** Returns the control plane that will issue the new certificate, or null if none responds. */
  controlPlane(): string | null;
  start(): void;
  /** Clears the last result. */
  reset(): void;
  /** Cancels the renewal. The talosconfig is either replaced completely or left unchanged. */
  close(): Promise<void>;
}

export interface RenewalOptions {
  readonly cluster: ClusterStore;
  readonly channel: Pick<FailoverChannel, 'readFromNodes'>;
  readonly client: Pick<TalosClient, 'createTalosconfig'>;
  readonly talosconfig: string;
  /** Puts the new certificate into the text of the talosconfig. @throws AppError */
  readonly replaceIn: (text: string, generated: string) => Promise<string>;
  readonly writers: AtomicFileWriters;
  /** Explains why a file could not be written. @throws the error itself if it is not a file system error. */
  readonly describeFileError: (error: unknown) => { readonly reason: string; readonly next: string };
}

const renewalTimeoutMs = 30_000;

export function createCertificateRenewer(options: RenewalOptions): CertificateRenewer {
  const { cluster, channel, client, talosconfig } = options;
  const store = createStore<RenewalState>()(() => ({ kind: 'idle' }));
  const controller = new AbortController();
  let running: Promise<void> = Promise.resolve();

  const controlPlane = (): string | null =>
    selectNodes(cluster.getState().nodes).find(
      (node) => node.contact.state === 'answering' && getNodeRole(node) === 'controlplane',
    )?.address ?? null;

  /** Returns the text of the new talosconfig. @throws AppError */
  const generateTalosconfig = (node: string, roles: readonly string[]): Promise<string> =>
    withPrivateFolder(async (folder) => {
      let file = '';
      let tries = 0;
      const { signal } = controller;
      const { values, errors, endpointFailure } = await channel.readFromNodes(
        [node],
        (_, via) => {
          // Each attempt uses a new file, so a retry through another endpoint does not find the first one's output.
          tries += 1;
          file = path.join(folder, `talosconfig-${tries}`);
          return client.createTalosconfig(node, roles, file, via);
        },
        { signal, timeoutMs: renewalTimeoutMs },
      );
      if (values.has(node)) return readFile(file, 'utf8');
      const failure = errors.get(node) ?? endpointFailure;
      throw new AppError(failure?.kind ?? 'other', failure?.message ?? 'no response', failure?.hint ?? null);
    });

  function toFailedState(error: unknown): RenewalState {
    if (error instanceof AppError) return { kind: 'failed', problem: error.message, hint: error.hint };
    const { reason, next } = options.describeFileError(error);
    return { kind: 'failed', problem: `${talosconfig} could not be replaced: ${reason}`, hint: next };
  }

  async function renew(): Promise<RenewalState> {
    const node = controlPlane();
    const { roles } = cluster.getState();
    if (node === null || roles === null) throw new AppError('unavailable', 'no control plane responds');
    const target = await readTargetFile(talosconfig);
    const text = await options.replaceIn(target.text ?? '', await generateTalosconfig(node, roles));
    const backup = await writeTargetFile(target, text, { writers: options.writers, needsBackup: true });
    return { kind: 'done', backup };
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    controlPlane,
    start() {
      if (store.getState().kind === 'running') return;
      store.setState({ kind: 'running' }, true);
      running = renew()
        .catch(toFailedState)
        .then((state) => store.setState(state, true));
    },
    reset() {
      if (store.getState().kind !== 'running') store.setState({ kind: 'idle' }, true);
    },
    async close() {
      controller.abort();
      await running;
    },
  };
}
