import type { NotifySettings } from '../../config/settings.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { withoutRolePrefix } from '../../domain/cluster/etcd/snapshot-names.ts';
import { toNotificationTiming } from '../../domain/incidents/decide-message.ts';
import { openOwnLog, openSharedLog } from '../../state/incidents/delivery-logs.ts';
import type { IncidentKeeper } from '../../state/incidents/incident-keeper.ts';
import { type OwnWorkOptions, trackOwnWork } from '../../state/incidents/own-work.ts';
import { sendNews } from '../../state/incidents/send-news.ts';
import { remindOfUnansweredQuestions } from '../../state/incidents/send-questions.ts';
import type { ClusterStore } from '../../state/store.ts';
import { runLocalProgram } from '../../talosctl/child-process.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { describeMessage } from '../../views/news.ts';
import { describeFailedDelivery, listReceivers, type NotifierOptions, type Receiver, sendTest } from './notifier.ts';

export interface StartNotifyingOptions extends Pick<NotifierOptions, 'write'>, Omit<OwnWorkOptions, 'now'> {
  readonly settings: NotifySettings;
  readonly isPractice: boolean;
  /** Their clusters may have the same name, so the context is named too. */
  readonly hasOtherContexts?: boolean;
  readonly cluster: ClusterStore;
  readonly incidents: IncidentKeeper;
  /** Returns when the user last typed something, on the monotonic clock. */
  readonly typedAt: () => number;
  /** Called when the command begins to fail. The screen reads that from the cluster's state instead. */
  readonly onFailure?: (text: string) => void;
}

/** A user who has typed within this time is assumed to see a run's question. */
const userIdleTimeoutMs = 15_000;

function noteCommandResult({ cluster, onFailure }: StartNotifyingOptions, notifyFailure: string | undefined): void {
  if (notifyFailure === cluster.getState().notifyFailure) return;
  cluster.setState({ notifyFailure });
  if (notifyFailure !== undefined) onFailure?.(notifyFailure);
}

/** Sends notifications until the program ends. Returns a function that sends a test. */
export function startNotifying(
  options: StartNotifyingOptions,
  shutdown: Pick<Shutdown, 'onCleanUp'>,
): () => Promise<string> {
  const { settings, cluster, incidents, run, actions, typedAt, write } = options;
  const abortController = new AbortController();
  const { signal } = abortController;
  const receivers = listReceivers({
    settings,
    environment: process.env,
    platform: process.platform,
    write,
    run: runLocalProgram,
    folder: process.cwd(),
    signal,
  });

  function withClusterName(text: string): string {
    const { clusterName, context } = cluster.getState();
    const name = getLastValue(clusterName) ?? context;
    const namesContext = options.hasOtherContexts && ![context, withoutRolePrefix(context)].includes(name);
    return `${options.isPractice ? 'PRACTICE ' : ''}Talos ${name}${namesContext ? ` (${context})` : ''}: ${text}`;
  }

  async function deliver(receiver: Receiver, text: string, isRetry: boolean): Promise<boolean> {
    const deliveries = await receiver.send(withClusterName(text), isRetry ? 'retry' : 'first');
    const failed = deliveries.find(({ problem }) => problem !== null);
    if (receiver.kind === 'command' && !signal.aborted)
      noteCommandResult(options, failed && describeFailedDelivery(failed));
    return !failed;
  }

  const startedAt = performance.now();
  const awayMs = (): number => performance.now() - Math.max(startedAt, typedAt());
  const ownWork = trackOwnWork({ run, actions, now: () => performance.now() });
  const stops: (() => void)[] = [() => abortController.abort(), ownWork.stop];
  for (const receiver of receivers) {
    const send = (text: string, isRetry: boolean) => deliver(receiver, text, isRetry);
    if (settings.questions && run)
      stops.push(remindOfUnansweredQuestions({ run, awayMs, timeoutMs: userIdleTimeoutMs, send }));
    if (!settings.health) continue;
    const openLog = receiver.kind === 'terminal' ? openOwnLog : openSharedLog;
    const stop = sendNews({
      incidents,
      log: openLog(incidents, receiver.id),
      timing: toNotificationTiming(settings.pause),
      findOwnWork: ownWork.find,
      send: (message) => send(describeMessage(message), message.isRetry),
    });
    stops.push(stop);
  }
  for (const stop of stops) shutdown.onCleanUp('screen', stop);
  return () => sendTest(receivers, withClusterName('this is a test notification'));
}
