import { expect, it } from 'vitest';
import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';
import { stateOf } from '../../helpers/run-stage.ts';

const applications = homelabApplications.filter(({ id }) =>
  ['media/navidrome', 'monitoring/grafana', 'home/mosquitto'].includes(id),
);
const upgrade = ['upgrade', '--to', 'v1.13.3'];

it.each([
  [true, ['restarts elsewhere: mosquitto (Recreate)', 'starts elsewhere first: grafana']],
  [false, ['restarts elsewhere: mosquitto, grafana']],
])('the plan says which pods start first if startPodsFirst is %s', async (startPodsFirst, lines) => {
  const lab = await openRunPractice({ scenario: { applications }, config: { upgrade: { startPodsFirst } } });
  const { stdout } = await lab.run(...upgrade, '--dry-run');
  for (const line of lines) expect(stdout).toContain(line);
  expect(stdout.includes('upgrade.startPodsFirst')).toBe(startPodsFirst);
});

it('stops with nothing down if a new pod crashes on the new version, and moving back only takes it away', async () => {
  const lab = await openRunPractice({
    faults: ['upgrade-crashes-apps:intel'],
    scenario: { applications: applications.filter(({ strategy }) => !strategy) },
  });
  const terminal = lab.open([...upgrade, '--plain']);
  await answerPlainly(terminal, /Type "continue", "exclude"/, 'continue', /Type "continue", "refresh"/);
  await answerPlainly(terminal, /Type "continue", "refresh"/, 'continue', /Type "start"/);
  await answerPlainly(terminal, /Type "start"/, 'start', /Type intel to upgrade/);
  await answerPlainly(terminal, /Type intel to upgrade/, 'intel', /Type m1mac to upgrade/);
  await answerPlainly(terminal, /Type m1mac to upgrade/, 'm1mac', /What you can do:/);
  expect(terminal.text()).toMatch(/Nothing is down: .*monitoring\/grafana.* still runs? (its|their) old pod/);
  expect((await lab.run('doctor')).stdout).toMatch(/a drain by talos-tui has left .*grafana/);

  await answerPlainly(terminal, /What you can do:/, 'move back', /Type move to/);
  await answerPlainly(terminal, /Type move to/, 'move', /pods have left intel/);
  expect(stateOf(lab)?.temporary).toEqual({ pods: [], nodes: [] });
  expect((await lab.run('apps')).stdout).toMatch(/monitoring\/grafana +1\/1 +. up +m1mac/);
  const downs = lab.journal()?.entries.flatMap(({ event }) => (event.type === 'availability' ? event.down : []));
  expect(downs).toEqual([]);
});
