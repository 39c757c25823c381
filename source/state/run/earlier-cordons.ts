import { maxUncordonWaitMs } from '../../domain/run/drain/own-cordon.ts';
import { isRunComplete } from '../../domain/run/machine/transitions.ts';
import type { RunNodeRef } from '../../domain/run/types.ts';
import { isDowngrade } from '../../domain/upgrade/path.ts';
import { abortableDelay, runWithTimeout } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';
import { getJournalStateFolder } from './journal.ts';
import { listOwnCordons, saveOwnCordons } from './own-cordons.ts';

/** In a downgrade, uncordons the fit nodes that an earlier run has rolled back. Returns those that stay cordoned. */
export async function liftEarlierCordons(
  { tools, journal, state }: EffectContext,
  signal: AbortSignal,
): Promise<readonly RunNodeRef[]> {
  const { step, clusterId, nodes } = state().plan;
  if (!step || !isDowngrade(step)) return [];
  const stateFolder = getJournalStateFolder(journal);
  const addresses = listOwnCordons(stateFolder, clusterId).filter(
    (address) => !nodes.some((node) => node.address === address),
  );
  if (addresses.length === 0) return [];
  const remaining: RunNodeRef[] = [];
  for (const { node, isFit } of await tools.handlers.assessEarlierCordons(addresses, step.to, signal)) {
    const isLifted = isFit && (await tools.handlers.setCordon(node, false, signal)) === null;
    if (isLifted) forgetCordon(stateFolder, clusterId, node);
    else remaining.push(node);
  }
  return remaining;
}

function forgetCordon(stateFolder: string, clusterId: string, { address }: RunNodeRef): void {
  try {
    saveOwnCordons(stateFolder, clusterId, { [address]: false });
  } catch {
    // The live view forgets it, too, once it sees the node uncordoned.
  }
}

/** After the last node, such a node gets time to recover. The report waits, because it lists the cordons that are left. */
export async function awaitEarlierCordons(context: EffectContext, until: AbortSignal): Promise<void> {
  if (!isRunComplete(context.state())) return;
  const remaining = await liftEarlierCordons(context, until);
  if (remaining.length === 0) return;
  const { handlers, limits } = context.tools;
  const { notify, done } = context.reporter(until);
  notify(`waiting to uncordon ${remaining.map(({ name }) => name).join(', ')}, once fit for pods`);
  await runWithTimeout(maxUncordonWaitMs, until, async (signal) => {
    do await abortableDelay(handlers.stretchInterval(limits.observeCalm), signal);
    while (!signal.aborted && (await liftEarlierCordons(context, signal)).length > 0);
    return {};
  });
  done();
}
