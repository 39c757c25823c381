import { lookWithTalosTui } from '../../domain/advice/steps.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { getBootMarker, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { listChangedFiles } from '../../domain/convert/conversion.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import { selectAdvise } from '../../state/advice.ts';
import type { DriftReader } from '../../state/drift/drift-reader.ts';
import { selectNodes } from '../../state/selectors.ts';
import { AppError } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { sanitizeLine, sanitizeText } from '../../text/sanitize.ts';
import type { ConversionSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import type { PreparedConversion } from './convert.ts';

/** Verifies the new configuration of each machine whose files were converted here, once it has rebooted with it. */
function createConversionVerifier(engine: Engine, stateFolder: string, store: DriftReader['store']) {
  /** Maps each machine that awaits verification to the marker of its last boot that could not verify the conversion. */
  const pendingBoots = new Map<string, string | null>();
  let isBusy = false;

  function isDue(node: NodeRecord): boolean {
    const boot = pendingBoots.get(nodeName(node));
    const comparison = store.getState().nodes[node.address];
    const hasNewForm = comparison?.kind === 'compared' && !comparison.oldForm;
    const isReady = getLastValue(node.facts.machineStatus)?.ready === true;
    return boot !== undefined && boot !== getBootMarker(node) && isReady && hasNewForm;
  }

  async function check(): Promise<void> {
    if (isBusy || pendingBoots.size === 0) return;
    const node = selectNodes(engine.store.getState().nodes).find(isDue);
    if (!node) return;
    isBusy = true;
    const { verifyNodeConversion } = await import('./verify-conversion.ts');
    // Errors are ignored because nobody is waiting here. `convert --verify` explains why verification is not possible.
    const verdict = await verifyNodeConversion(engine, stateFolder, node).catch((error) => {
      if (error instanceof AppError) return null;
      throw error;
    });
    isBusy = false;
    if (verdict?.isProof) {
      pendingBoots.delete(nodeName(node));
      const text = verdict.lines.slice(0, 4).map((line) => sanitizeLine(line).trim());
      const proof = { text: text.join('; '), isSame: verdict.exitCode === 0 };
      store.setState({ proofs: [...(store.getState().proofs ?? []), proof] });
    } else pendingBoots.set(nodeName(node), getBootMarker(node));
    return check();
  }

  return {
    check,
    expect(names: readonly string[]) {
      const nodes = selectNodes(engine.store.getState().nodes);
      for (const node of nodes.filter((record) => names.includes(nodeName(record)))) {
        pendingBoots.set(nodeName(node), getBootMarker(node));
      }
    },
  };
}

/** Lets the comparison page convert the folder to the documents of Talos 1.14. */
export function openConversionSource(
  engine: Engine,
  setup: ClusterSetup,
  { store, read }: Pick<DriftReader, 'store' | 'read'>,
): ConversionSource {
  let isOpen = false;
  /** The folder state that was checked last. Each read of the folder creates a new object. */
  let lastFolder: DriftState['folder'] | null = null;
  const proofs = createConversionVerifier(engine, setup.stateFolder, store);
  let waiting: { readonly plan: PreparedConversion; readonly copied: readonly string[] } | null = null;

  const hasNewTalos = (): boolean =>
    selectNodes(engine.store.getState().nodes).some(
      (node) => hasFeature('allDocuments', getTalosVersion(node)) === true,
    );

  async function plan(isQuick: boolean): Promise<PreparedConversion> {
    const { folder } = store.getState();
    const { prepareConversion } = await import('./convert.ts');
    return prepareConversion(setup, engine, { isQuick, ...('path' in folder && { folder: folder.path }) });
  }

  async function check(): Promise<void> {
    const { folder } = store.getState();
    if (!isOpen || folder === lastFolder || folder.kind !== 'read' || folder.comparedAt === null) return;
    if (!hasNewTalos()) return;
    lastFolder = folder;
    // Errors are ignored because the page already shows what is wrong with the folder.
    const shown = await plan(true).then(
      (opened) => opened.shown,
      () => null,
    );
    const byHand = shown?.files.filter((file) => file.byHand !== null).length ?? 0;
    // The folder may have changed in the meantime.
    if (folder !== lastFolder) return;
    store.setState({ oldForm: shown && { files: listChangedFiles(shown).length, byHand } });
  }

  const unsubscribers = [store.subscribe(() => void check()), engine.store.subscribe(() => void proofs.check())];
  engine.beforeStop(async () => {
    isOpen = false;
    for (const unsubscribe of unsubscribers) unsubscribe();
  });

  return {
    open() {
      isOpen = true;
      void check();
    },
    close() {
      isOpen = false;
    },
    async find() {
      const { conversionPreviewLines, backupNoticeLines, conversionWarningLines } = await import(
        '../../domain/convert/lines.ts'
      );
      try {
        const opened = await plan(false);
        const { shown } = opened;
        if (listChangedFiles(shown).length === 0)
          return `no file can be converted; run: ${selectAdvise(engine.store.getState())(lookWithTalosTui('convert', '--dry-run'))}`;
        const copied = await opened.uncommitted();
        waiting = { plan: opened, copied };
        // The page may be longer than the screen, so warnings about what cannot be undone come first.
        const warnings = [...shown.unread, ...conversionWarningLines(shown), ...backupNoticeLines(shown, copied)].map(
          (text) => ({ kind: 'warning', text }) as const,
        );
        const lines = [...warnings, ...conversionPreviewLines(shown)];
        store.setState({ conversion: lines.map(({ kind, text }) => ({ kind, text: sanitizeText(text) })) });
        return null;
      } catch (error) {
        return `not possible: ${explainError(error)}`;
      }
    },
    async write() {
      if (!waiting) return 'nothing to write';
      const { plan: opened, copied } = waiting;
      waiting = null;
      try {
        await opened.write(copied);
      } catch (error) {
        return `not written: ${explainError(error)}`;
      }
      proofs.expect(opened.shown.machines.filter(({ refused }) => refused === null).map(({ name }) => name));
      store.setState({ oldForm: null });
      void read();
      const files = pluralize(listChangedFiles(opened.shown).length, 'file');
      return `${files} written; apply to one node first (${keyLabel('apply', 'A')}), then reboot it`;
    },
  };
}
