import { expect, it } from 'vitest';
import { changes } from '../../explore/changes/family.ts';
import type { ChangeStory } from '../../explore/changes/story.ts';
import { lasting } from '../upgrade/play-story.ts';

// Stories that the search has found, made as short as they can be. See docs/dev/tests.md.

const shortest: ChangeStory = {
  task: 'apply',
  controlPlanes: 3,
  workers: 0,
  leftOut: ['ryzen', 'm1mac'],
  applications: [],
  hasStorage: false,
  hasGate: false,
  slowPart: null,
  step: 'within 1.13',
  output: 'screen',
  user: 'follows the advice',
  change: {},
  faults: [],
  whims: [],
  seed: 0,
};

/** Expects the story to break no rule, and returns its transcript. */
async function play(more: Partial<ChangeStory>): Promise<string> {
  const { violations, transcript } = await changes.judge({ ...shortest, ...more });
  expect(violations, transcript).toEqual([]);
  return transcript;
}

it('lets a wrong address revert, and says that it has cut the node off', async () => {
  const transcript = await play({ output: 'plain', change: { edits: ['address'], trialS: 60 } });
  expect(transcript).toContain('LinkConfig eth0: {"addresses":[{"address":"192.0.2.9/24"}]} (new)');
  expect(transcript).toContain('during the trial: it did not respond, so the new configuration may have cut it off');
});

it('shows why a node refuses its configuration, and recommends no retry', async () => {
  const transcript = await play({
    step: 'within 1.14',
    talosctl: '1.14.9',
    change: { edits: ['sysctl'] },
    faults: [lasting('refuses a configuration', 'intel', [0, 'question', 0])],
  });
  expect(transcript).toContain('another apply configuration is already in progress');
  expect(transcript).toContain('Fix the cause first.');
});

it('uncordons a node that a reboot has taken back to its previous configuration', async () => {
  const transcript = await play({
    change: { edits: ['sysctl'] },
    faults: [lasting('refuses a configuration', 'intel', [1, 'start', 0])],
  });
  expect(transcript).toMatch(/intel v1.13.2 down cordoned.*intel has reverted to its previous configuration/s);
  expect(transcript).not.toContain('kubectl uncordon');
});

it('recommends going on with an apply that was resumed at a stop', async () => {
  const transcript = await play({
    output: 'plain',
    change: { edits: ['sysctl'], trialS: 60 },
    whims: [
      { does: 'pauses', time: [0, 'question', 0] },
      { does: 'is killed', time: [0, 'stop', 0] },
    ],
    faults: [{ ...lasting('dies', 'ryzen', [0, 'stop', 0]), course: 'passes', seconds: 60 }],
  });
  expect(transcript).not.toContain('still reading');
  expect(transcript).toMatch(/^# .*, complete$/m);
});

it('says at the stop how to remove a member that a graceful reset has left, and that a retry wipes', async () => {
  const transcript = await play({
    task: 'reset',
    change: {
      reset: { isGraceful: true, reboots: false, system: 'EPHEMERAL', wipesUserDisk: true, savesSnapshot: true },
      flaw: { name: 'etcd-stays', node: 'intel' },
    },
    whims: [{ does: 'stop waiting', time: [1, 'installation', 210] }],
  });
  expect(transcript).toMatch(/what now.*\n.*The etcd member of intel stays\. Remove it/);
  expect(transcript).toMatch(/try intel again +wipes intel; asks first/);
});

it.each([
  [false, /There is no report/],
  [true, /1 node reset/],
])('wipes the second disk that holds EPHEMERAL only if the user names it (%s)', async (wipesUserDisk, expected) => {
  const choices = { isGraceful: true, reboots: true, system: 'everything', savesSnapshot: false } as const;
  const change = { reset: { ...choices, wipesUserDisk, hasSecondDisk: true } };
  expect(await play({ task: 'reset', change })).toMatch(expected);
});

it('shuts no control plane down once another has died during the question', async () => {
  const transcript = await play({ task: 'shutdown', faults: [lasting('dies', 'ryzen', [0, 'question', 0])] });
  expect(transcript).toContain('no node shut down');
});

it('names the role if that keeps it from reading the new configuration', async () => {
  const transcript = await play({
    ...{ controlPlanes: 1, workers: 1, leftOut: ['ryzen'], change: { edits: ['sysctl'], trialS: 120 } },
    whims: [{ does: 'is killed', time: [1, 'installation', 0] }],
    faults: [{ ...lasting('allows only a reader', '', [1, 'reboot', 7]), node: null }],
  });
  expect(transcript).toContain('Use a talosconfig with the role os:admin.');
});

it('recommends no retry of a staged configuration whose reboot a budget blocks', async () => {
  const transcript = await play({
    output: 'plain',
    applications: ['web'],
    change: { edits: ['boot setting'], trialS: 60 },
    faults: [lasting('gets a budget that blocks its drain', 'intel', [0, 'question', 0])],
  });
  expect(transcript).toContain('Fix what blocks "reboot": the disruption budget');
  expect(transcript).not.toContain('the user follows retry');
});

it("names somebody else's trial in the report, if the user skips its node", async () => {
  const transcript = await play({
    change: { edits: ['sysctl'] },
    faults: [lasting('gets a trial from somebody else', 'intel')],
    whims: [{ does: 'skip', time: [1, 'stop', 0] }],
  });
  expect(transcript).toContain('- intel has a configuration that is on trial, or staged for its next reboot');
});

it('says that an apply can go on once the configuration of its next node can be read again', async () => {
  const transcript = await play({
    ...{ output: 'plain', user: 'repairs', leftOut: ['ryzen'], change: { edits: ['sysctl'], trialS: 60 } },
    faults: [
      { kind: 'allows only a reader', node: null, time: [1, 'drain', 4], course: 'comes and goes', seconds: 15 },
    ],
    whims: [{ does: 'mistypes', time: [2, 'question', 1] }],
    seed: 4854654,
  });
  expect(transcript).toMatch(/its configuration cannot be read: not authorized.*The run can go on/s);
  expect(transcript).toMatch(/^# .*, complete$/m);
});

it('does not tick the verification of a reset while its node is still shutting down', async () => {
  const reset = { isGraceful: true, reboots: true, wipesUserDisk: false, savesSnapshot: true };
  const transcript = await play({
    ...{ task: 'reset', leftOut: ['intel', 'm1mac'], applications: ['web', 'valkey'], talosctl: '1.13.9' },
    change: { reset: { ...reset, system: 'STATE and EPHEMERAL' } },
    faults: [{ ...lasting('loses its quorum', '', [1, 'installation', 3]), node: null }],
    whims: [{ does: 'quits', time: [1, 'verification', 0] }],
    isSmall: true,
  });
  expect(transcript).toMatch(/shut down \d+ s +· verify/);
});

it("recommends no retry of an apply while somebody else's trial is in the way", async () => {
  const trial = lasting('gets a trial from somebody else', 'intel', [0, 'question', 0]);
  const transcript = await play({
    ...{ output: 'plain', change: { edits: ['sysctl'], trialS: 60 } },
    faults: [{ ...trial, course: 'passes', seconds: 200 }],
  });
  expect(transcript).toMatch(/another configuration is on trial.*the user follows reboot/s);
  expect(transcript).not.toContain('the user follows retry');
});

it('recommends no retry for a configured node that only the lost Kubernetes API keeps cordoned', async () => {
  const transcript = await play({
    ...{ controlPlanes: 1, workers: 2, leftOut: ['worker-001', 'worker-002'], applications: ['web', 'valkey'] },
    ...{ output: 'plain', user: 'repairs', talosctl: '1.13.9' },
    change: { edits: ['boot setting'], trialS: 60 },
    faults: [{ kind: 'loses the Kubernetes API', node: null, time: [1, 'question', 3], course: 'lasts', seconds: 0 }],
  });
  expect(transcript).toMatch(/ryzen is back, but still cordoned.*the user repairs.*the run is complete/s);
});

it('uncordons a node with a staged configuration once Kubernetes is back, if its drain was called off', async () => {
  const transcript = await play({
    ...{ applications: ['web', 'valkey'], output: 'plain', user: 'repairs' },
    change: { edits: ['boot setting'], trialS: 60 },
    faults: [{ kind: 'loses its quorum', node: null, time: [2, 'drain', 1], course: 'lasts', seconds: 0 }],
  });
  expect(transcript).toMatch(/intel could not be uncordoned.*the user repairs.*intel v1.13.2, .*follows reboot/s);
});

it('finds the data of a user disk again after its wipe has failed', async () => {
  const transcript = await play({
    ...{ task: 'reset', user: 'aborts' },
    change: {
      reset: {
        ...{ isGraceful: false, reboots: true, savesSnapshot: true },
        ...{ system: 'nothing', wipesUserDisk: true, hasSecondDisk: false },
      },
      flaw: { name: 'reset-fails', node: 'intel' },
    },
  });
  expect(transcript).toContain('was not wiped');
});

it('advises another role, and not waiting, if the talosconfig may no longer read the configuration', async () => {
  const transcript = await play({
    ...{ output: 'plain', user: 'repairs' },
    change: { edits: ['boot setting'], trialS: 60 },
    faults: [{ kind: 'allows only a reader', node: null, time: [2, 'verification', 0], course: 'lasts', seconds: 0 }],
  });
  expect(transcript).toMatch(/what to do: Use a talosconfig with the role os:admin.*the user repairs/s);
});
