import { expect, it } from 'vitest';
import type { PastChange } from '../../../../source/domain/cluster/history/history.ts';
import { summarizeConfigChange } from '../../../../source/domain/run/report/change-summary.ts';
import { selectDiagnosedNodes } from '../../../../source/state/doctor/select-diagnosis.ts';
import { compareProblem, listAll, listShown } from '../../../helpers/differences.ts';
import { addresses, doctorInput } from '../../../helpers/doctor.ts';
import { pastChange, succeeded } from '../../../helpers/history.ts';
import { readAt } from '../../../helpers/nodes.ts';

const ago = (minutes: number): number => readAt - minutes * 60_000;
const summary = 'API server to v1.34.5';

const apply = (minutes: number, mode: string, node: string = addresses.ryzen) =>
  pastChange(ago(minutes), node, `apply-config --file /dev/fd/3 --mode ${mode}`, { ...succeeded, summary });
const step = (minutes: number, node?: string) => [
  apply(minutes, 'try --timeout 300s', node),
  apply(minutes - 1, 'no-reboot', node),
];

function before(changes: readonly PastChange[], configurationAt: number | null = null) {
  const { cluster, viewState } = doctorInput({ read: { ryzen: { configurationAt } } });
  return compareProblem({}, [null], selectDiagnosedNodes(cluster, viewState), { changes }).differences;
}

const wordsOf = (...input: Parameters<typeof before>) => before(...input).map(({ what }) => what);

it('lists a change once across its steps and nodes, and the likelier one first', () => {
  const old = pastChange(ago(50), addresses.ryzen, 'service kubelet restart');
  expect(wordsOf([old, ...step(9)], ago(8))).toEqual([summary, 'service kubelet restart']);
  expect(wordsOf([...step(9), ...step(5, addresses.intel)])).toEqual([`${summary}, on 2 nodes`]);
});

it('does not mistake the end of a trial for an external change', () => {
  expect(wordsOf([apply(9, 'try --timeout 300s')], ago(4))).toEqual([`${summary} (a trial, not kept)`]);
});

it('advises undoing a change of the machine config only if it is in effect', () => {
  const isAdvised = (changes: readonly PastChange[]) => before(changes).map(({ isSuspect }) => isSuspect);
  expect(isAdvised(step(9))).toEqual([true]);
  expect(isAdvised([apply(9, 'try --timeout 300s')])).toEqual([false]);
  expect(isAdvised([apply(9, 'staged')])).toEqual([false]);
  expect(isAdvised(step(40))).toEqual([false]);
});

it('detects an external change a minute after one made by talos-tui', () => {
  expect(before(step(9), ago(7)).map(({ kind }) => kind)).toEqual(['configured elsewhere', 'configure']);
});

it.each([
  ['going back to the previous version', 'v1.13.1', { action: 'upgrade', to: 'v1.13.1' }],
  [
    'a rollback if the previous version is unknown',
    undefined,
    { action: 'rollback', node: { address: addresses.ryzen } },
  ],
  ['a rollback if only the image has changed', 'v1.13.4', { action: 'rollback', node: { address: addresses.ryzen } }],
])('after an upgrade of Talos, advises %s', (_, fromVersion, undoStep) => {
  const more = { ...succeeded, fromVersion };
  const upgrade = pastChange(ago(5), addresses.ryzen, 'upgrade --image a/installer:v1.13.4', more);
  expect(before([upgrade])).toMatchObject([{ what: 'Talos to v1.13.4', wayBack: { steps: [undoStep] } }]);
});

it('summarizes a new machine config', () => {
  const task = { kind: 'apply', source: 'edit', trial: 60, kubernetes: true, overrides: [] } as const;
  expect(summarizeConfigChange({ ...task, upgrade: { part: 'kube-apiserver', to: 'v1.34.5' } }, [])).toBe(summary);
  expect(summarizeConfigChange(task, ['a', 'b', 'c', 'd'])).toBe('changed a, b, c and 1 more');
  expect(summarizeConfigChange({ kind: 'rollback', overrides: [] }, ['a'])).toBeUndefined();
});

it('offers no rollback for health checks that time out', () => {
  const { cluster, viewState } = doctorInput({});
  const upgrade = pastChange(ago(5), addresses.ryzen, 'upgrade --image a/installer:v1.13.4', succeeded);
  const problem = { topic: { kind: 'load' }, isCauseUnknown: true } as const;
  const group = compareProblem(problem, [addresses.ryzen], selectDiagnosedNodes(cluster, viewState), {
    changes: [upgrade],
  });
  expect([listAll(group), listShown(group), group.cause.steps]).toEqual([['Talos to v1.13.4'], [], undefined]);
});

it.each([
  ['service', addresses.ryzen, {}, true, true],
  ['dns', addresses.ryzen, {}, true, true],
  ['disk-full', addresses.ryzen, {}, false, false],
  ['network-card', addresses.ryzen, {}, false, true],
  ['application', null, { concerns: [addresses.ryzen] }, false, true],
  ['application', null, { concerns: [addresses.intel] }, false, false],
  ['application', null, {}, false, false],
  ['image-pull', null, { text: 'ghcr.io/shop/mailer:2.4: NotFound' }, false, false],
  ['image-pull', null, { text: 'no such host' }, true, true],
] as const)('advises an undo for %s on %s with %j only if that change can cause it', (name, node, more, ...wanted) => {
  const problem = { name, ...more, ...(name === 'application' && { pods: ['apps/web'] }) };
  const hasUndo = (changes: readonly PastChange[], configurationAt: number | null) => {
    const { cluster, viewState } = doctorInput({ read: { ryzen: { configurationAt } } });
    const { differences } = compareProblem(problem, [node], selectDiagnosedNodes(cluster, viewState), { changes });
    return differences.some(({ isSuspect }) => isSuspect);
  };
  const upgrade = pastChange(
    ago(5),
    addresses.ryzen,
    'upgrade --image ghcr.io/siderolabs/installer:v1.13.9',
    succeeded,
  );
  expect([hasUndo([], ago(5)), hasUndo([upgrade], null)]).toEqual(wanted);
});
