import { expect, it } from 'vitest';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { getReadingCommand } from '../../../source/talosctl/readings/table.ts';
import { doctorInput } from '../../helpers/doctor.ts';

it('prints for each check the command of the reading that it declares', () => {
  const documentKinds = [
    'RAIDArrayConfig',
    'LVMVolumeGroupConfig',
    'BGPInstanceConfig',
    'ContainerConfig',
    'VirtualMachineConfig',
  ];
  const { cluster, viewState } = doctorInput({ read: { intel: { documentKinds } } });
  const checks = selectDiagnosis(cluster, viewState).checks.flatMap(({ command, source }) =>
    source ? { command, source } : [],
  );
  expect(new Set(checks.map(({ source }) => source.reading)).size).toBeGreaterThanOrEqual(20);
  for (const { command, source } of checks) {
    const whole = getReadingCommand({ reading: source.reading, args: source.argument ? [source.argument] : [] }).join(
      ' ',
    );
    expect(whole.replace(/ (?:-o json|--tail \d+)$/, '')).toBe(command);
  }
});
