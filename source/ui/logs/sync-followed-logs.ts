import type { NodeRecord, TalosService } from '../../domain/cluster/nodes/node.ts';
import type { LogTarget } from '../../domain/logs/container-selection.ts';
import { createKernelLogSource, createServiceLogSource, type LogSource } from '../../domain/logs/source.ts';
import { resetForNewLogs } from '../core/log-view.ts';
import { getServiceCursorIndex } from '../core/services.ts';
import { getSelectedService, type ViewStore } from '../core/view-state.ts';
import { findFilterStart } from './coverage.ts';
import { getPickedKey } from './targets.ts';

export interface LogSyncOptions {
  readonly view: ViewStore;
  readonly isLogShown: () => boolean;
  readonly selectedNode: () => NodeRecord | undefined;
  readonly shownServices: () => readonly TalosService[];
  /** Returns a log that takes priority over the selected service's log, or null. */
  readonly otherLog: () => LogSource | null;
  /** Returns the address of the node whose kernel log accompanies the run, or null if no run is shown. */
  readonly runNode: () => string | null;
  /** Called when the screen needs different logs. */
  readonly showLogs: (sources: readonly LogTarget[]) => void;
}

function dedupeSources(sources: readonly LogTarget[]): readonly LogTarget[] {
  const keys = sources.map(getPickedKey);
  return sources.filter((_, index) => keys.indexOf(keys[index] ?? '') === index);
}

/** Returns a function that follows the logs the screen needs. Call it whenever those may have changed. */
export function createLogSync(options: LogSyncOptions): () => void {
  const { view, isLogShown, selectedNode, shownServices, otherLog, runNode, showLogs } = options;

  function getSelectedLog(): LogSource | null {
    const node = selectedNode();
    const services = shownServices();
    const { shownLog } = view.getState();
    // A boot ends the list of services, but the lines from before it must stay.
    if (services.length === 0 && shownLog?.kind === 'service' && shownLog.address === node?.address) return shownLog;
    const service = services[getServiceCursorIndex(services, getSelectedService(view.getState(), node?.address))];
    return node && service ? createServiceLogSource(node.address, service.id) : null;
  }

  /** A hidden log is followed only if the user picked it, because its lines would otherwise be lost. */
  function getRequiredLogs(): readonly LogTarget[] {
    const { picked } = view.getState().log;
    const address = runNode();
    if (address !== null) return dedupeSources([...(picked ?? []), createKernelLogSource(address)]);
    if (picked) return picked;
    const source = otherLog() ?? getSelectedLog();
    return source && isLogShown() ? [source] : [];
  }

  let followedKeys = '';
  return () => {
    const sources = getRequiredLogs();
    const keys = sources.map(getPickedKey).join('\n');
    if (keys === followedKeys) return;
    followedKeys = keys;
    view.setState(({ log, shownLog, dialog }) => ({
      log: { ...resetForNewLogs(log), since: findFilterStart(log.filter) },
      // The dialog for the selected line closes, because that line disappears with its log.
      dialog: dialog === 'line' ? 'none' : dialog,
      shownLog:
        log.picked || runNode() !== null ? shownLog : (sources.find((source) => source.kind !== 'selection') ?? null),
    }));
    showLogs(sources);
  };
}
