import { type AdviceStep, asPlanned, lookWithTalosTui, openPlan, type StepNode } from '../../domain/advice/steps.ts';
import { type ShownAdvice, selectShownAdvice } from '../../state/advice.ts';
import type { Screen } from '../core/screen.ts';
import type { KeyName } from '../input/keys.ts';
import { getCordonVerb, getSelectedActionKey } from './actions-page.ts';
import { getTargetServiceIds } from './commands.ts';
import { getTargetAddresses } from './marks.ts';

type ListSteps = (node: StepNode, screen: Screen) => readonly AdviceStep[];

/** An action without a command of talos-tui is not listed, because plain talosctl would skip its checks. */
const stepsByKey: Partial<Record<KeyName, ListSteps>> = {
  T: (node, screen) => getTargetServiceIds(screen).map((service) => ({ action: 'restart', node, service })),
  e: () => [lookWithTalosTui('etcd')],
  b: () => [{ action: 'snapshot', file: 'PATH' }],
  V: () => [{ action: 'restore' }],
  R: (node) => [{ action: 'reboot', node }],
  O: (node) => [{ action: 'drain', node }],
  o: ({ address }, screen) => [asPlanned('talos-tui', getCordonVerb(screen), address)],
  A: ({ address }) => [openPlan('apply', address)],
  u: () => [{ action: 'upgrade' }],
  h: () => [lookWithTalosTui('doctor')],
  c: () => [lookWithTalosTui('drift')],
  K: () => [openPlan('kubeconfig')],
  L: ({ address }) => [lookWithTalosTui('logs', address)],
  B: ({ address }) => [asPlanned('talos-tui', 'support', address)],
  Z: (node) => [{ action: 'rollback', node }],
  D: ({ name }) => [{ action: 'delete node', name }],
  P: ({ address }) => [openPlan('replace', address)],
};

/** A change names exactly one node, so several marked nodes get no command. */
export function getSelectedActionAdvice(screen: Screen): ShownAdvice {
  const key = getSelectedActionKey(screen);
  const listSteps = key && stepsByKey[key];
  const [address, ...others] = getTargetAddresses(screen);
  if (!listSteps)
    return { steps: [], commands: [], blocker: 'this action has no command; press Enter to take it here' };
  if (address === undefined || others.length > 0)
    return { steps: [], commands: [], blocker: 'a command names one node; clear the marks first' };
  const node = { address, name: screen.nodeName(address) };
  return selectShownAdvice(screen.cluster(), listSteps(node, screen));
}
