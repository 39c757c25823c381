import { defaultUpgradeChoices } from '../../domain/preflight/plan.ts';
import { builtInReleases } from '../../domain/releases.ts';
import { createActionRunner } from '../../state/actions/actions.ts';
import { type ActionDependencies, defaultActionTimings } from '../../state/actions/options.ts';
import { buildPlanInput } from '../../state/preflight/plan-input.ts';
import type { ActionsSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { withDialer } from '../transport.ts';

/**
 * Sets up the short commands that change something.
 * @param getBusyReason - returns why a run currently blocks actions on the node at this address, or null
 * @param logHint - is used by CLI commands, which have no key that opens a log
 */
export function openActions(
  engine: Engine,
  { settings, transport }: Pick<ClusterSetup, 'settings' | 'transport'>,
  getBusyReason: (address: string) => string | null,
  logHint?: ActionDependencies['logHint'],
): ActionsSource {
  const { store, feed, client, survey, surveyStore, audit } = engine;
  const actions = createActionRunner({
    cluster: store,
    feed,
    client,
    survey,
    surveyStore,
    input: () =>
      buildPlanInput(
        store.getState(),
        surveyStore.getState(),
        { ...defaultUpgradeChoices, drainTimeout: settings.upgrade.drainTimeout },
        builtInReleases,
        Date.now(),
      ),
    // These modules are imported lazily, because TLS and HTTP are not needed until now.
    listNodes: async (kubeconfig, limits) =>
      (await import('../../kubernetes/change-nodes.ts')).listNodes(kubeconfig, withDialer(transport, limits)),
    deleteNode: async (kubeconfig, name, limits) =>
      (await import('../../kubernetes/change-nodes.ts')).deleteNode(kubeconfig, name, withDialer(transport, limits)),
    setCordon: async (kubeconfig, name, isCordoned, limits) =>
      (await import('../../kubernetes/change-nodes.ts')).cordonNode(
        kubeconfig,
        name,
        isCordoned,
        withDialer(transport, limits),
      ),
    readKubernetes: async (kubeconfig, limits) =>
      (await import('../../kubernetes/read-kubernetes.ts')).readKubernetesReport(
        kubeconfig,
        withDialer(transport, limits),
      ),
    evictPods: async (kubeconfig, name, limits, before) =>
      (await import('../../kubernetes/change-nodes.ts')).evictPods(
        kubeconfig,
        name,
        withDialer(transport, limits),
        before,
      ),
    note: (entry) => audit.note({ cluster: settings.context ?? '', ...entry }),
    getBusyReason,
    logHint,
    limits: {
      ...defaultActionTimings,
      command: { ...defaultActionTimings.command, drain: settings.upgrade.drainTimeout * 1000 },
    },
    now: Date.now,
  });
  engine.beforeStop(async () => actions.stop());
  const { getState, subscribe, plan, begin, confirm, retry, skip, close } = actions;
  return { getState, subscribe, plan, begin, confirm, retry, skip, close };
}
