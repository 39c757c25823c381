import type { Settings } from '../../config/settings.ts';
import { toCanonicalHost } from '../../domain/base/address.ts';
import type { ContextCheck, ContextEntry } from '../../domain/contexts/types.ts';
import { checkContext, createContextList, type ResolvedContext } from '../../state/contexts/context-list.ts';
import { createTalosClient } from '../../talosctl/client.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ContextsSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup, OtherContexts } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { resolveNodeAddresses } from '../machine-names.ts';
import { getInitialNodes } from '../transport.ts';
import { isTalosconfigOnJumpHost } from './other-contexts.ts';

type ContextAccess = Awaited<ReturnType<OtherContexts['resolve']>>;

/** Returns the reason why the cluster cannot be contacted, or null if it can be checked. */
function findCheckBlocker({ settings }: ContextAccess): string | null {
  const { certificateNotAfter, jumpHost } = settings;
  if (jumpHost) return `only reachable through ${sanitizeLine(jumpHost.destination)}; open it to see`;
  const isExpired = certificateNotAfter !== null && certificateNotAfter <= Date.now();
  return isExpired ? 'the client certificate has expired' : null;
}

async function probeContext(access: ContextAccess, signal: AbortSignal): Promise<ContextCheck> {
  const { transport } = access;
  const { settings } = await resolveNodeAddresses({ ...access, remembered: {} });
  const runner = transport.open(settings.talosctlPath);
  try {
    const nodes = getInitialNodes(settings).nodes.map(toCanonicalHost);
    return await checkContext(
      createTalosClient(runner, { minTimeoutMs: settings.poll.probeTimeout }),
      { endpoints: settings.endpoints, nodes },
      signal,
    );
  } finally {
    await runner.stop();
  }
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

async function resolveContext(entry: ContextEntry, others: OtherContexts): Promise<ResolvedContext> {
  try {
    const access = await others.resolve(entry.name);
    const reason = findCheckBlocker(access);
    const facts = { ...entry, ...pickContextFacts(access.settings) };
    if (reason !== null) return { entry: { ...facts, check: { kind: 'unknown', reason } }, runCheck: null };
    return { entry: facts, runCheck: (signal) => probeContext(access, signal) };
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    const check = { kind: 'unknown', reason: 'it cannot be opened' } as const;
    return { entry: { ...entry, problem: error.message, check }, runCheck: null };
  }
}

/** Lists the talosconfig's clusters. `onChosen` opens another one in place of the current one. */
export function openContextsSource(
  { beforeStop }: Pick<Engine, 'beforeStop'>,
  { others, settleAgain }: Pick<ClusterSetup, 'others' | 'settleAgain'>,
  onChosen: (context: string) => void,
): ContextsSource {
  const list = createContextList({
    async list() {
      const settings = await settleAgain();
      const { talosconfig, context } = settings;
      // A talosconfig on the jump host can only be read there, so checking each context would open a connection.
      const isRemote = isTalosconfigOnJumpHost(settings);
      const reason = 'its talosconfig is on the jump host; open it to see';
      return (talosconfig?.contextNames ?? []).map((name) => {
        if (name === context) return { ...createNameOnlyEntry(name), isCurrent: true, ...pickContextFacts(settings) };
        return isRemote
          ? { ...createNameOnlyEntry(name), check: { kind: 'unknown', reason } }
          : createNameOnlyEntry(name);
      });
    },
    // The current cluster is skipped, because the live view knows more about it.
    find: async (entry) =>
      entry.isCurrent || entry.check.kind === 'unknown' ? { entry, runCheck: null } : resolveContext(entry, others),
  });
  beforeStop(async () => list.stop());
  return { ...list, open: onChosen };
}
