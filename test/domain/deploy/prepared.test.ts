import { expect, it } from 'vitest';
import { buildPreparedChoices } from '../../../source/domain/deploy/choices.ts';
import { validateDeployChoices } from '../../../source/domain/deploy/problems.ts';
import { machineOf } from '../../helpers/machines.ts';

const prepared = [
  { name: 'a', role: 'worker', addresses: ['10.0.0.9'], disk: null },
  { name: 'b', role: 'controlplane', addresses: ['10.0.0.1'], disk: '/dev/sda' },
  { name: 'c', role: 'controlplane', addresses: [], disk: null },
] as const;

const machines = (...addresses: readonly string[]) => addresses.map((address) => machineOf({ address }));

it('matches configurations to machines by address, and gives the rest to the others', () => {
  const all = machines('10.0.0.2', '10.0.0.1', '10.0.0.3');
  const choices = buildPreparedChoices(all, prepared, false);
  expect(choices.machines.map(({ hostname, role }) => `${hostname} ${role}`)).toEqual([
    'a worker',
    'b controlplane',
    'c controlplane',
  ]);
  expect(validateDeployChoices(choices, all)).toEqual([]);
});

it('refuses a machine without a configuration, and two with the same one', () => {
  const all = machines('10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4');
  const choices = buildPreparedChoices(all, prepared, false);
  const [first, second, ...rest] = choices.machines;
  const twice = { ...choices, machines: [first, { ...second, hostname: 'b' }, ...rest] } as typeof choices;
  expect(validateDeployChoices(twice, all).map(({ about, text }) => `${about} ${text}`)).toEqual([
    '10.0.0.1 another machine gets the configuration of b, too',
    '10.0.0.2 another machine gets the configuration of b, too',
    '10.0.0.4 the folder has no configuration left for it',
  ]);
});
