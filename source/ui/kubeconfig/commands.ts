import { describeWrittenFile } from '../../domain/kubeconfig/messages.ts';
import { validateContextName } from '../../domain/kubeconfig/plan-kubeconfig.ts';
import type { KubeconfigWriteOptions } from '../../domain/kubeconfig/types.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { KubeconfigFormValues } from '../core/data-sources.ts';
import { initialKubeconfigView, type KubeconfigView } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import type { ChoiceRow } from '../pages/choice-rows.ts';
import { getPageViewState, openPage, openPageField } from '../pages/commands.ts';

const toFormValues = ({ paths, options }: KubeconfigView): KubeconfigFormValues => ({
  ...options,
  typed: paths[options.mode],
});

/** Applies the settings, and plans their effect on the file again. */
export function updateKubeconfigView(screen: Screen, change: Partial<KubeconfigView>): void {
  const view = { ...screen.view.getState().kubeconfig, written: null, problem: null, ...change };
  screen.view.setState({ kubeconfig: view });
  screen.sources.files.kubeconfig.loadPreview(toFormValues(view));
}

function describeCurrentContext(screen: Screen): string {
  const { makesCurrent } = screen.view.getState().kubeconfig.options;
  const plan = screen.sources.files.kubeconfig.getState().preview?.plan;
  if (!plan) return makesCurrent ? 'changes to this one' : 'unchanged';
  const { currentBefore, currentAfter } = plan;
  if (currentAfter === null) return 'none, and none is set';
  return currentAfter === currentBefore ? `${currentAfter}, unchanged` : `changes to ${currentAfter}`;
}

/** Returns the reason why this context must be the current one, or null if the user can choose. */
function findCurrentContextBlocker(screen: Screen): string | null {
  const plan = screen.sources.files.kubeconfig.getState().preview?.plan;
  const isForced = plan?.currentBefore === null && plan.currentAfter !== null;
  const { makesCurrent } = screen.view.getState().kubeconfig.options;
  return isForced && !makesCurrent ? 'the only context in a file is always the current one' : null;
}

function getContextNameTexts(screen: Screen): { readonly value: string; readonly text: string } {
  const { contextName, overwrites } = screen.view.getState().kubeconfig.options;
  const { offered, preview: inspection } = screen.sources.files.kubeconfig.getState();
  const freeName = inspection?.plan?.freeName ?? null;
  const name = contextName ?? offered?.context;
  return {
    value: name === undefined ? 'the name from Talos' : `${name}${freeName ? ' (already exists)' : ''}`,
    text: contextName ?? (overwrites ? null : freeName) ?? offered?.context ?? '',
  };
}

export function kubeconfigSettingRows(screen: Screen): readonly ChoiceRow<Partial<KubeconfigView>>[] {
  const { paths, options } = screen.view.getState().kubeconfig;
  const { mode, makesCurrent, overwrites } = options;
  const withOptions = (change: Partial<KubeconfigWriteOptions>): Partial<KubeconfigView> => ({
    options: { ...options, ...change },
  });
  const context = getContextNameTexts(screen);
  return [
    {
      key: 'way',
      label: 'Write to',
      value: mode === 'merge' ? 'an existing kubeconfig (merge)' : 'a separate file',
      help: 'Merge into an existing kubeconfig, or write a separate file with this cluster only. Enter switches.',
      next: () => withOptions({ mode: mode === 'merge' ? 'own' : 'merge', overwrites: false }),
    },
    {
      key: 'path',
      label: 'File',
      value: sanitizeLine(paths[mode]),
      help: 'Enter edits the path. Follows symbolic links. Only you can read the file (0600), and it is never written in part.',
      typed: {
        text: paths[mode],
        refuses: (text) => (text === '' ? 'type a path' : null),
        // The decision to overwrite does not carry over to a different file.
        take: (text) => ({ paths: { ...paths, [mode]: text }, ...withOptions({ overwrites: false }) }),
      },
    },
    {
      key: 'context',
      label: 'Context',
      value: sanitizeLine(context.value),
      help: 'The name for kubectl --context. Enter edits it; leave it empty for the name from Talos.',
      typed: {
        text: sanitizeLine(context.text),
        refuses: (text) => (text === '' ? null : validateContextName(text)),
        take: (text) => withOptions({ contextName: text === '' ? null : text, overwrites: false }),
      },
    },
    {
      key: 'current',
      label: 'Current context',
      value: sanitizeLine(describeCurrentContext(screen)),
      help: 'The context that kubectl uses by default. Enter switches between changing and keeping it.',
      blocker: findCurrentContextBlocker(screen),
      next: () => withOptions({ makesCurrent: !makesCurrent }),
    },
    {
      key: 'overwrite',
      label: 'On conflict',
      value: overwrites ? 'replace the existing entry' : 'keep the existing entry',
      help: 'Keep or replace entries with the same name. Replacing asks for y first and saves a backup in the state directory.',
      next: () => withOptions({ overwrites: !overwrites }),
    },
  ];
}

export function getSelectedSetting(screen: Screen): ChoiceRow<Partial<KubeconfigView>> | undefined {
  const settings = kubeconfigSettingRows(screen);
  const { cursor } = getPageViewState(screen, 'kubeconfig');
  return settings.find(({ key }) => key === cursor) ?? settings[0];
}

export function findKubeconfigBlocker(screen: Screen): string | null {
  const state = screen.cluster();
  return state.nodes.ids.length === 0 ? 'no nodes found yet' : findPermissionBlocker(state, 'kubeconfig');
}

export function openKubeconfigPage(screen: Screen): void {
  const { kubeconfig } = screen.sources.files;
  const view: KubeconfigView = { ...initialKubeconfigView, paths: kubeconfig.paths() };
  screen.view.setState({ kubeconfig: view });
  openPage(screen, 'kubeconfig');
  kubeconfig.open(toFormValues(view));
}

export function findKubeconfigWriteBlocker(screen: Screen): string | null {
  const { isReading, failure, preview: inspection } = screen.sources.files.kubeconfig.getState();
  if (isReading) return 'still loading';
  if (failure) return failure.message;
  if (!inspection) return 'still checking the file';
  return inspection.problem ?? inspection.plan?.blocked ?? null;
}

export async function writeKubeconfigNow(screen: Screen): Promise<void> {
  const { kubeconfig } = screen.sources.files;
  const { offered } = kubeconfig.getState();
  const result = await kubeconfig.write();
  // The result is reported even if the page was closed in the meantime.
  const isOpen = screen.view.getState().pages.includes('kubeconfig');
  if ('problem' in result) {
    if (isOpen) updateKubeconfigView(screen, { problem: result.problem });
    else screen.showNote(sanitizeLine(result.problem));
    return;
  }
  const written = offered ? describeWrittenFile(result, offered) : [];
  if (isOpen) {
    // The permission to replace entries is only valid once.
    const { options } = screen.view.getState().kubeconfig;
    updateKubeconfigView(screen, { written, options: { ...options, overwrites: false } });
  } else screen.showNote(sanitizeLine(written[0] ?? ''));
}

/** Asks for confirmation only if an entry would be replaced. */
export function confirmAndWriteKubeconfig(screen: Screen): void {
  const { preview: inspection } = screen.sources.files.kubeconfig.getState();
  if (inspection?.plan?.replaces) openPageField(screen, 'kubeconfig', 'confirm');
  else void writeKubeconfigNow(screen);
}
