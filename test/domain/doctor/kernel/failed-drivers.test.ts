import { expect, it } from 'vitest';
import type { PciCard } from '../../../../source/domain/deploy/machine.ts';
import { kernelLogCheck } from '../../../../source/domain/doctor/kernel/kernel.ts';
import { createReadingLookup, selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { selectNodes } from '../../../../source/state/selectors.ts';
import { doctorInput } from '../../../helpers/doctor.ts';
import { causesOf, iso, noticesOf } from '../../../helpers/doctor-findings.ts';
import { mutingFindings } from '../../../helpers/mutes.ts';

const address = '0000:04:00.0';
const card = (at: string, driver?: string): PciCard => ({
  ...{ kind: '', vendor: '', product: '', address: at },
  ...(driver && { driver }),
});
const disk = card('0000:01:00.0', 'nvme');
const unbound = [disk, card(address)];

const logFailure = (driver: string, text = `probe with driver ${driver} failed with error -2`) => [
  `kern: warning: [${iso(900)}]: ${driver} ${address}: Direct firmware load for a.bin failed with error -2`,
  `kern: err: [${iso(900)}]: ${driver} ${address}: ${text}`,
];

function judge(kernelLog: readonly string[], cards?: readonly PciCard[]) {
  const wanted = { read: { ryzen: { kernelLog, ...(cards && { cards }) } } };
  return { problems: causesOf(wanted), notices: noticesOf(wanted) };
}

it.each([
  ['amdgpu', undefined],
  ['r8169', 'error -ENODEV: unknown chip XID 688'],
])('%s is a problem if it gave up, and its device has no driver', (driver, text) => {
  expect(judge(logFailure(driver, text), unbound)).toMatchObject({
    problems: [{ key: `driver:${driver}`, evidence: [{ text: expect.stringContaining('a.bin') }, {}] }],
    notices: [],
  });
});

it.each([
  ['its device has a driver now', [disk, card(address, 'vfio-pci')]],
  ['only another device lacks a driver', [disk, card(address, 'amdgpu'), card('0000:00:00.0')]],
  ['its device is gone', [disk]],
  ['Talos is too old to name any driver', [card('0000:01:00.0'), card(address)]],
  ['the devices were not read', undefined],
])('a driver that gave up is only a notice if %s', (_, cards) => {
  expect(judge(logFailure('amdgpu'), cards)).toMatchObject({ problems: [], notices: [{ key: 'driver:amdgpu' }] });
});

it('a driver that keeps its wedged GPU is a notice', () => {
  const kernelLog = logFailure('i915', '[drm] *ERROR* GT0: Failed to initialize GPU, declaring it wedged!');
  expect(judge(kernelLog, [card(address, 'i915')])).toMatchObject({ problems: [], notices: [{ key: 'driver:i915' }] });
});

it('says nothing of a driver that servers do not need, or of a device that never had one', () => {
  expect(judge(logFailure('iwlwifi'), unbound)).toEqual({ problems: [], notices: [] });
  expect(judge([], unbound)).toEqual({ problems: [], notices: [] });
});

it('one mute covers the problem and the notice, as a run reads no devices', () => {
  const [problem] = judge(logFailure('amdgpu'), unbound).problems;
  const incidents = mutingFindings(problem ? [problem] : []);
  const { cluster, viewState } = doctorInput({ read: { ryzen: { kernelLog: logFailure('amdgpu') } }, incidents });
  expect(selectDiagnosis(cluster, viewState)).toMatchObject({ notices: [], muted: { driver: 1 } });
});

it('reads the devices only of a node whose driver gave up', () => {
  const { cluster, viewState } = doctorInput({ read: { ryzen: { kernelLog: logFailure('amdgpu') } } });
  const shouldRead = kernelLogCheck.reads.find(({ reading }) => reading === 'cards')?.from;
  const all = selectNodes(cluster.nodes);
  const asked = all.filter((node) =>
    shouldRead?.(node, { all, getReading: createReadingLookup(viewState.nodes.get(node.address)) }),
  );
  expect(asked.map((node) => node.address)).toEqual(['192.168.1.101']);
});
