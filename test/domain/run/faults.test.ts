import { expect, it } from 'vitest';
import type { NodeDetails } from '../../../source/domain/doctor/diagnosed-node.ts';
import { assessNewFaults, recordExistingFaults } from '../../../source/domain/run/faults.ts';
import { selectDiagnosedNodes } from '../../../source/state/doctor/select-diagnosis.ts';
import { doctorInput } from '../../helpers/doctor.ts';
import { iso } from '../../helpers/doctor-findings.ts';
import { readAt } from '../../helpers/nodes.ts';

function ryzen(exam: Partial<NodeDetails> = {}) {
  const { cluster, viewState } = doctorInput({ read: { ryzen: { kernelLog: [], ...exam } } });
  return selectDiagnosedNodes(cluster, viewState)[0] ?? expect.unreachable();
}

const logged = (minutes: number, text: string) => ryzen({ kernelLog: [`kern: err: [${iso(minutes)}]: ${text}`] });
const gaveUp = 'amdgpu 0000:03:00.0: amdgpu: Fatal error during GPU init';
const diskError = 'I/O error, dev sda, sector 263176 op 0x1:(WRITE) flags 0x0';
const clean = recordExistingFaults(ryzen());

it.each([
  [gaveUp, 'the amdgpu driver could not start its device'],
  [diskError, 'disk sda has I/O errors'],
  ['BUG: kernel NULL pointer dereference, address: 08', 'the kernel hit a bug (oops)'],
])('a node that has not logged "%s" before is broken at once', (line, text) => {
  expect(assessNewFaults(clean, logged(1, line), false)).toEqual({
    state: 'broken',
    problems: [`new since its reboot: ${text}`],
  });
});

it('what the node had before does not count, even if it was logged too long ago for the doctor', () => {
  for (const line of [gaveUp, 'NVRM: GPU 0000:01:00.0: RmInitAdapter failed!']) {
    expect(assessNewFaults(recordExistingFaults(logged(120, line)), logged(1, line), false).state).toBe('steady');
  }
});

it('an error of the boot is not new if the log had lost the boot before', () => {
  const boot = `kern: notice: [${iso(5)}]: Linux version 6.18.29-talos`;
  const rebooted = (minutes: number, text: string) =>
    ryzen({ kernelLog: [boot, `kern: err: [${iso(minutes)}]: ${text}`] });
  const wrapped = recordExistingFaults(logged(120, 'something else'));
  const whole = recordExistingFaults(ryzen({ kernelLog: [boot] }));
  expect(assessNewFaults(wrapped, rebooted(4.9, gaveUp), true).state).toBe('steady');
  expect(assessNewFaults(whole, rebooted(4.9, gaveUp), true).state).toBe('broken');
  expect(assessNewFaults(wrapped, rebooted(1, gaveUp), true).state).toBe('broken');
  for (const line of [diskError, 'BUG: kernel NULL pointer dereference, address: 08'])
    expect(assessNewFaults(wrapped, rebooted(4.9, line), true)).toEqual(
      assessNewFaults(whole, rebooted(4.9, line), true),
    );
});

it('a notice does not count', () => {
  expect(assessNewFaults(clean, logged(1, 'watchdog: BUG: soft lockup - CPU#1 stuck for 26s!'), true).state).toBe(
    'steady',
  );
});

it('a volume gets as long as the pods', () => {
  const waiting = ryzen({
    volumes: [{ name: 'u-data', phase: 'failed', error: 'no disks matched', changedAt: null }] as never,
  });
  expect([false, true].map((isLate) => assessNewFaults(clean, waiting, isLate).state)).toEqual(['starting', 'broken']);
});

it('a log that can no longer be read is not fine, and one that could not be read before is not compared', () => {
  const error = { kind: 'timeout', message: 'timed out', hint: null } as const;
  const patient = ryzen();
  const unread: typeof patient = {
    ...patient,
    getDetail: (part) => (part === 'kernelLog' ? { status: 'failed', at: readAt, error } : patient.getDetail(part)),
  };
  expect(assessNewFaults(clean, unread, false)).toEqual({
    state: 'starting',
    problems: ['talosctl dmesg failed: timed out'],
  });
  expect(assessNewFaults(recordExistingFaults(unread), logged(1, gaveUp), false).state).toBe('steady');
});
