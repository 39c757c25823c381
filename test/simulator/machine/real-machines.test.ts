import { describe, expect, it } from 'vitest';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { documents, fieldsOf, simulate, start } from '../../helpers/simulate.ts';

const ryzen = '192.168.1.101';
const practice: Scenario = { ...createHomelabScenario(start - 3_600_000), hasVaryingLoad: true };
const minute = 60_000;

/** What a real machine printed, with the names of the practice cluster and without times and numbers. */
function alike(text: string): string {
  return text
    .replaceAll('10.77.0.11', ryzen)
    .replaceAll('lab-1', 'ryzen')
    .replaceAll(/(\d+m)?\d+s ago/g, 'AGE ago')
    .replaceAll(/ {2,}/g, '  ');
}

const recorded = (scenario: string, command: string) => {
  const found = readRecordings('v1.13.3', scenario).find(({ argv }) => argv.join(' ').startsWith(command));
  if (!found) throw new Error(`not recorded: ${command}`);
  return { stdout: alike(found.stdout), stderr: alike(found.stderr), exitCode: found.exitCode };
};

describe('the practice cluster without quorum matches real machines', () => {
  const actions = ['192.168.1.102', '192.168.1.103'].map((node) => ({
    at: start,
    fault: 'node-down' as const,
    node,
  }));
  const ask = async (command: string, now = start + minute) => {
    const reported = await simulate(`${command} -n ${ryzen}`, { scenario: practice, actions, now });
    return { ...reported, stdout: alike(reported.stdout) };
  };

  it('its etcd runs, and fails its health check', async () => {
    const line = /^.* etcd .*$/m;
    const real = line.exec(recorded('real-no-quorum', 'services').stdout)?.[0];
    expect(line.exec((await ask('services')).stdout)?.[0]).toBe(real);
    const about = /^(STATE|HEALTH|LAST HEALTH MESSAGE|EVENTS) .*$/gm;
    expect((await ask('service etcd')).stdout.match(about)).toEqual(
      recorded('real-no-quorum', 'service etcd').stdout.match(about),
    );
  });

  it('the machine status is not ready, with the same unmet conditions', async () => {
    const specOf = (stdout: string) => documents<{ readonly spec: unknown }>(stdout)[0]?.spec;
    const { stdout } = await ask('get machinestatus -o json');
    expect(specOf(stdout)).toEqual(specOf(recorded('real-no-quorum', 'get machinestatus').stdout));
    // It takes a moment until a health check fails.
    expect(specOf((await ask('get machinestatus -o json', start + 2000)).stdout)).toMatchObject({
      status: { ready: true },
    });
  });

  it('`etcd members` fails after a delay', async () => {
    const { stderr, stdout, exitCode, waited } = await ask('etcd members');
    expect({ stderr: alike(stderr), stdout, exitCode }).toEqual(recorded('real-no-quorum', 'etcd members'));
    expect(waited).toBeGreaterThan(2000);
  });

  it('etcd recovers when the other nodes return', async () => {
    const back = [...actions, { at: start + minute, clear: 'node-down' as const, node: null }];
    const lab = { scenario: practice, actions: back, now: start + 2 * minute };
    expect((await simulate(`service -n ${ryzen}`, lab)).stdout).toMatch(/etcd +Running +OK/);
    expect((await simulate(`etcd members -n ${ryzen}`, lab)).exitCode).toBe(0);
  });
});

it('a powered-off machine first times out and later has no route, like a real one', async () => {
  const actions = [{ at: start, fault: 'powered-off' as const, node: '192.168.1.103' }];
  const ask = (now: number) => simulate(`service -n ${ryzen},192.168.1.103`, { scenario: practice, actions, now });
  const soon = await ask(start + 5000);
  const later = await ask(start + minute);
  expect(soon.waited).toBeGreaterThan(5000);
  expect(soon.stderr).toContain('dial tcp 192.168.1.103:50000: i/o timeout');
  expect(soon.stdout).toContain(`${ryzen}  `);
  expect(later.waited).toBe(0);
  expect(later.stderr).toContain('no route to host');
});

describe('the practice cluster after a reboot matches real machines', () => {
  const actions = [
    { at: start, fault: 'booting' as const, node: ryzen },
    { at: start + 20_000, clear: 'booting' as const, node: ryzen },
  ];
  const ask = (command: string, now: number) =>
    simulate(`${command} -n ${ryzen}`, { scenario: practice, actions, now });
  const specsOf = <T>(stdout: string) => documents<{ readonly spec: T }>(stdout).map(({ spec }) => spec);

  it('a control plane runs, and waits for its static pods', async () => {
    const [real] = specsOf(recorded('real-starting', 'get machinestatus').stdout);
    const [soon] = specsOf((await ask('get machinestatus -o json', start + 21_000)).stdout);
    expect(soon).toEqual(real);
    const [later] = specsOf((await ask('get machinestatus -o json', start + 30_000)).stdout);
    expect(later).toMatchObject({ status: { ready: true } });
  });

  it('readiness events come in the same order', async () => {
    const toldBy = (text: string) =>
      [...text.matchAll(/RUNNING +ready: (.*)$/gm)].map(([, words]) => words).slice(0, 2);
    const real = recorded('real-worker-without-power', 'events').stdout;
    expect(toldBy((await ask('events --tail 2', start + 40_000)).stdout)).toEqual(toldBy(real));
  });

  it.each(['etcd', 'kubelet'])('the states of its %s come in the same order', async (service) => {
    const statesOf = (text: string) =>
      [...text.matchAll(/\[(\w+)\]: (?!Health check failed)/g)]
        .map(([, state]) => state)
        .filter((state, index, all) => state !== all[index - 1]);
    const real = statesOf(recorded('real-healthy', `service ${service}`).stdout);
    expect(statesOf((await ask(`service ${service}`, start + 40_000)).stdout).slice(0, real.length)).toEqual(real);
  });
});

it.each(
  'addresses etcdmember hostname kubeletspec machinestatus members nodeips nodename nodestatus platformmetadata resolvers routes services staticpodstatus timestatus'.split(
    ' ',
  ),
)('the practice cluster has only fields that real machines have: get %s', async (type) => {
  const fieldsIn = (stdout: string) =>
    new Set(documents<{ readonly spec: unknown }>(stdout).flatMap(({ spec }) => fieldsOf(spec, type)));
  const real = fieldsIn(recorded('real-healthy', `get ${type}`).stdout);
  const mine = fieldsIn((await simulate(`get ${type} -n ${ryzen} -o json`, { scenario: practice })).stdout);
  expect(mine.size).toBeGreaterThan(0);
  expect([...mine].filter((field) => !real.has(field))).toEqual([]);
});

it('lists the same system containers as real machines', async () => {
  const idsIn = (stdout: string) => [...stdout.matchAll(/ system +(\w+) +\d+ +RUNNING/g)].map(([, id]) => id);
  const { stdout } = await simulate(`containers -n ${ryzen}`, { scenario: practice });
  expect(idsIn(stdout)).toEqual(idsIn(recorded('real-healthy', 'containers -n').stdout));
});
