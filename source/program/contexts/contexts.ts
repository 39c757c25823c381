import { isDeepStrictEqual } from 'node:util';
import type { Settings } from '../../config/settings.ts';
import type { ContextEntry } from '../../domain/contexts/types.ts';
import { selectContextCheck } from '../../state/contexts/context-check.ts';
import { type ContextReporter, createContextList } from '../../state/contexts/context-list.ts';
import { abortableDelay, waitForState } from '../../state/pause.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ContextsSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { isTalosconfigOnJumpHost } from './other-contexts.ts';
import { inBackground, watchCluster } from './watch-cluster.ts';

export interface ContextOptions {
  /** Opens another cluster in place of this one. */
  readonly onChosen: (context: string) => void;
  /** The other contexts of `--context`, which are watched all the time. */
  readonly kept?: readonly string[];
  /** Is called for each of those, so that it can send notifications. */
  readonly onKept?: (engine: Engine, setup: ClusterSetup) => void;
}

/** The rules are too slow for every response of a large cluster. */
const reportIntervalMs = 1000;

/** Returns the reason why the cluster is not contacted. A jump host is used only if the user asked for its context. */
function findCheckBlocker({ certificateNotAfter, jumpHost }: Settings, isKept: boolean): string | null {
  if (jumpHost && !isKept) return `only reachable through ${sanitizeLine(jumpHost.destination)}; open it to see`;
  const isExpired = certificateNotAfter !== null && certificateNotAfter <= Date.now();
  return isExpired ? 'the client certificate has expired' : null;
}

/** Creates an entry for a context of which only the name is known. */
const createNameOnlyEntry = (name: string): ContextEntry => ({
  name,
  isCurrent: false,
  endpoints: [],
  nodes: [],
  certificateNotAfter: null,
  production: false,
  readOnly: false,
  problem: null,
  check: { kind: 'checking' },
});

const pickContextFacts = ({ endpoints, nodes, certificateNotAfter, production, readOnly }: Settings) => ({
  endpoints,
  nodes,
  certificateNotAfter,
  production,
  readOnly,
});

async function reportUntilAborted({ store }: Engine, report: ContextReporter, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const seen = store.getState();
    report({ check: selectContextCheck(seen) });
    await abortableDelay(reportIntervalMs, signal);
    await waitForState(store, (state) => state !== seen, signal);
  }
}

async function watchContext(
  name: string,
  { others }: Pick<ClusterSetup, 'others'>,
  { kept = [], onKept }: ContextOptions,
  { report, signal }: { readonly report: ContextReporter; readonly signal: AbortSignal },
): Promise<void> {
  const isKept = kept.includes(name);
  const settings = await others.resolve(name).catch((error: unknown) => {
    if (!(error instanceof AppError)) throw error;
    report({ problem: error.message, check: { kind: 'unknown', reason: 'it cannot be opened' } });
  });
  if (!settings) return;
  const reason = findCheckBlocker(settings, isKept);
  report({ ...pickContextFacts(settings), ...(reason !== null && { check: { kind: 'unknown', reason } }) });
  if (reason !== null) return;
  const setup = await others.open(name, 'unattended');
  try {
    if (signal.aborted) return;
    const engine = watchCluster(inBackground(setup));
    if (isKept) onKept?.(engine, setup);
    const ended = new AbortController();
    void engine.replaced.then(({ message }) => {
      ended.abort();
      report({ problem: message, check: { kind: 'unknown', reason: 'its context now names another cluster' } });
    });
    await reportUntilAborted(engine, report, AbortSignal.any([signal, ended.signal])).finally(engine.stop);
  } finally {
    await setup.leave();
  }
}

const hasAlarm = ({ check }: ContextEntry): boolean =>
  check.kind === 'checked' ? check.isAlarm : check.kind === 'unknown';

/** Lists the talosconfig's clusters, each with the verdict of its own live view. */
export function openContextsSource(
  { beforeStop, store }: Pick<Engine, 'beforeStop' | 'store'>,
  setup: Pick<ClusterSetup, 'others' | 'settleAgain'>,
  options: ContextOptions,
): ContextsSource {
  const { kept = [], onChosen } = options;
  const list = createContextList(
    {
      async list() {
        const settings = await setup.settleAgain();
        const { talosconfig, context } = settings;
        // A talosconfig on the jump host can only be read there, so checking each context would open a connection.
        const isRemote = isTalosconfigOnJumpHost(settings);
        const reason = 'its talosconfig is on the jump host; open it to see';
        return [...new Set([...(talosconfig?.contextNames ?? []), ...kept])].map((name) => {
          const entry = createNameOnlyEntry(name);
          if (name === context) return { ...entry, isCurrent: true, ...pickContextFacts(settings) };
          return isRemote && !kept.includes(name) ? { ...entry, check: { kind: 'unknown', reason } } : entry;
        });
      },
      watch: (name, report, signal) => watchContext(name, setup, options, { report, signal }),
    },
    kept,
  );
  list.subscribe(() => {
    const troubled = (list.getState().entries ?? []).filter((entry) => kept.includes(entry.name) && hasAlarm(entry));
    const contextsWithProblems = troubled.map(({ name }) => sanitizeLine(name));
    if (!isDeepStrictEqual(contextsWithProblems, store.getState().contextsWithProblems ?? []))
      store.setState({ contextsWithProblems });
  });
  beforeStop(list.close);
  return { ...list, open: onChosen };
}
