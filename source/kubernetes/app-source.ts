import type { AppLedger } from '../domain/apps/ledger.ts';
import { AppError } from '../text/errors.ts';
import { type KubernetesClient, withKubernetesClient } from './api.ts';
import { parseAppOwner, parseAppPod } from './app-objects.ts';
import { toConnectionError } from './failures.ts';
import { Reflector, type ReflectorEvents } from './reflector.ts';
import type { ApiRequestOptions } from './requests.ts';

/** The longest delay that a timer can hold. */
const foreverMs = 2 ** 31 - 1;

/** Feeds a ledger with the pods and their owners. */
export function createAppSource(ledger: AppLedger) {
  const reflectors = [
    new Reflector({
      path: '/api/v1/pods',
      // A pod that its kubelet refuses is `Failed`, and says why.
      fieldSelector: 'status.phase!=Succeeded',
      parse: parseAppPod,
      put: (pod) => ledger.putPod(pod, Date.now()),
      remove: (id) => ledger.removePod(id),
    }),
    ...['Deployment', 'StatefulSet', 'DaemonSet'].map(
      (kind) =>
        new Reflector({
          path: `/apis/apps/v1/${kind.toLowerCase()}s`,
          parse: (item) => parseAppOwner(kind, item),
          put: (owner) => ledger.setOwner(owner.id, owner),
          remove: (id) => ledger.setOwner(id, undefined),
        }),
    ),
  ];
  const connect = (
    kubeconfig: string,
    limits: ApiRequestOptions,
    work: (api: KubernetesClient) => readonly Promise<void>[],
  ) =>
    withKubernetesClient(kubeconfig, { ...limits, maxConnections: reflectors.length }, async (api) => {
      await Promise.all(work(api)).catch((error: unknown) => {
        throw error instanceof AppError ? error : toConnectionError(api.connection, error);
      });
    });

  return {
    forgetVersions(): void {
      for (const one of reflectors) one.forgetVersion();
    },
    /** @throws AppError */
    list: (kubeconfig: string, limits: ApiRequestOptions): Promise<void> =>
      connect(kubeconfig, limits, (api) => reflectors.map((one) => one.list(api))),

    /** Watches until the connection fails. `timeoutMs` is for the start of each watch. @throws AppError */
    watch(kubeconfig: string, limits: ApiRequestOptions, { onCurrent, onExpired }: ReflectorEvents): Promise<void> {
      const behind = new Set<unknown>(reflectors);
      const getEvents = (reflector: unknown): ReflectorEvents => ({
        onCurrent() {
          behind.delete(reflector);
          if (behind.size === 0) onCurrent();
        },
        onExpired() {
          behind.add(reflector);
          onExpired();
        },
      });
      return connect(kubeconfig, { ...limits, timeoutMs: foreverMs }, (api) =>
        reflectors.map((one) => one.follow(api, getEvents(one), limits)),
      );
    },
  };
}
