import { expect, it } from 'vitest';
import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { playOtherStory } from '../../explore/others/play.ts';
import { findOtherViolations, formatOtherTranscript } from '../../explore/others/rules.ts';
import type { OtherStory } from '../../explore/others/story.ts';
import { drive } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';

// Stories of the search in which somebody else upgrades the cluster. See docs/dev/tests.md.

const healthy: OtherStory = {
  ...{ controlPlanes: 3, workers: 0, by: 'tuppr', looks: 'all the time', isSlow: false },
  ...{ tied: 'jellyfin', node: 'intel', trouble: null },
};

async function play(more: Partial<OtherStory>): Promise<string> {
  const record = await playOtherStory({ ...healthy, ...more });
  const violations = findOtherViolations(record);
  const transcript = formatOtherTranscript(record, violations);
  expect(violations, transcript).toEqual([]);
  return transcript.replace(/\s+/g, ' ');
}

it('stays calm while tuppr upgrades the only control plane, and a worker whose application starts slowly', async () => {
  const transcript = await play({ controlPlanes: 1, workers: 1, node: 'worker-001', isSlow: true });
  expect(transcript).toMatch(/tuppr is upgrading ryzen, 1 of 2.*tuppr is upgrading worker-001, 2 of 2/);
});

it('blames the version for an application that crashes with it, while tuppr goes on', async () => {
  const transcript = await play({ tied: 'postgres', trouble: 'crashes its application with the new version' });
  expect(transcript).toContain('postgres has been failing since intel went from v1.13.2 to v1.13.3 (by tuppr');
});

it.each(['gets a broken update of its application', 'stays away after its reboot'] as const)(
  'does not blame the version afterwards if a node %s',
  async (trouble) => {
    expect(await play({ by: 'talosctl', looks: 'only afterwards', node: 'ryzen', trouble })).toContain('jellyfin');
  },
);

it('names the budget that blocks the drain', async () => {
  const transcript = await play({ trouble: 'has a budget that blocks its drain' });
  expect(transcript).toContain("disruption budget default/database-intel blocks tuppr's drain");
});

it('keeps the last line of a failed Job after tuppr has deleted it', async () => {
  expect(await play({ trouble: 'has no space to install' })).toMatch(/Job failed: .*upgrade failed with exit code 1/);
});

it('on the morning after, u goes back, the broken node first, and the application works again', async () => {
  const applications = homelabApplications.filter(({ id }) => /jellyfin|gpu|coredns/.test(id));
  const scenario = { ...createHomelabScenario(Date.now(), 'v1.13.2'), applications };
  const lab = await openRunPractice({ scenario, faults: ['morning-after'] });
  const run = drive(lab, lab.open([], { columns: 160 }));
  await run.sees(/✖ \S+ is down since \S+ got v1\.13\.3/);
  run.key('u');
  await run.sees(/▸ +Talos v1\.13\.2 +downgrade/);
  run.key('\r');
  await run.begin();
  await run.confirm('intel');
  await run.asked('ryzen');
  expect((await lab.run('--once')).stdout).toMatch(/ \d+ apps up/);
});
