import { describe, expect, it } from 'vitest';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import { listRuntimeEvents } from '../../../source/simulator/logs/events.ts';
import { createAgedScenario } from '../../../source/simulator/practice/practice.ts';
import { type Practised, practised } from '../../helpers/practised.ts';
import { documents, start } from '../../helpers/simulate.ts';

const ryzen = '192.168.1.101';
const oak = '192.168.7.11';

const operator: Scenario = { ...createHomelabScenario(start), role: 'os:operator' };

/** The columns behind the name in the list of services, without the age. */
async function stateOf(cluster: Practised, id: string, node = ryzen): Promise<string | undefined> {
  const { stdout } = await cluster.run(`services -n ${node}`);
  const line = stdout.split('\n').find((row) => row.split(/ +/)[1] === id);
  return line
    ?.replace(/ {2,}\S+ ago +/, ' ')
    .replace(/^\S+ +\S+ +/, '')
    .replaceAll(/ +/g, ' ');
}

async function machineStatus(cluster: Practised, node = ryzen) {
  const { stdout } = await cluster.run(`get machinestatus -n ${node} -o json`);
  const [document] = documents<{
    metadata: { version: number };
    spec: { status: { ready: boolean; unmetConditions: readonly { reason: string }[] } };
  }>(stdout);
  const { ready, unmetConditions } = document?.spec.status ?? { ready: null, unmetConditions: [] };
  return { version: document?.metadata.version, ready, reasons: unmetConditions.map(({ reason }) => reason) };
}

describe('a service that is restarted', () => {
  it('runs at once and is healthy after some seconds', async () => {
    const cluster = practised();
    expect((await machineStatus(cluster)).version).toBe(1);
    const answer = await cluster.run(`service kubelet restart -n ${ryzen}`);
    expect(answer).toMatchObject({ exitCode: 0, stderr: '' });
    cluster.pass(500);
    expect(await stateOf(cluster, 'kubelet')).toMatch(/^Running \? Started task kubelet \(PID \d+\)/);
    expect(await machineStatus(cluster)).toEqual({
      version: 2,
      ready: false,
      reasons: ['kubelet not healthy'],
    });
    cluster.pass(3000);
    expect(await stateOf(cluster, 'kubelet')).toBe('Running OK Health check successful');
    expect(await machineStatus(cluster)).toEqual({ version: 3, ready: true, reasons: [] });
    const { stdout } = await cluster.run(`service kubelet -n ${ryzen}`);
    const states = [...stdout.matchAll(/\[(\w+)\]/g)].map(([, state]) => state);
    expect(states.slice(0, 7)).toEqual([
      ...['Running', 'Running', 'Preparing', 'Preparing', 'Starting', 'Finished', 'Stopping'],
    ]);
  });

  it('emits an event for each state change', async () => {
    const cluster = practised();
    await cluster.run(`service kubelet restart -n ${ryzen}`);
    const { actions, now } = cluster.moment();
    cluster.pass(10_000);
    for (const at of [now, cluster.moment().now]) {
      const world = getWorldAt(createHomelabScenario(start), actions, at);
      const state = world.byName.get(ryzen);
      if (!state) throw new Error('there is no ryzen');
      const reported = listRuntimeEvents(world, state).filter((event) => event.at > start);
      expect(reported.map(({ message }) => message.replace(/PID \d+/, 'PID N'))).toEqual([
        'STOPPING: Sending SIGTERM to task kubelet (container kubelet)',
        'ready: false, unmet conditions: [services]',
        'FINISHED: Service finished successfully',
        'STARTING: Starting service',
        'PREPARING: Running pre state',
        'PREPARING: Creating service runner',
        'RUNNING: Started task kubelet (PID N) for container kubelet',
        'RUNNING: Health check successful',
        'ready: true, unmet conditions: []',
      ]);
    }
  });

  it('is restarted on several nodes at once', async () => {
    const cluster = practised();
    const { stdout } = await cluster.run(`service kubelet restart -n ${ryzen},192.168.1.102`);
    expect(stdout.split('\n').slice(1, 3)).toEqual([
      '192.168.1.101   Service "kubelet" restarted',
      '192.168.1.102   Service "kubelet" restarted',
    ]);
    expect(await stateOf(cluster, 'kubelet', '192.168.1.102')).toMatch(/^Running \?/);
    expect(await stateOf(cluster, 'kubelet', '192.168.1.103')).toMatch(/^Running OK/);
  });

  it('recovers faster with a faster scenario pace', async () => {
    const cluster = practised({ ...createHomelabScenario(start), pace: 0.1 });
    await cluster.run(`service kubelet restart -n ${ryzen}`);
    cluster.pass(300);
    expect(await stateOf(cluster, 'kubelet')).toMatch(/^Running OK/);
  });

  it('recovers if it is a failed kubelet, and its node becomes Ready', async () => {
    const cluster = practised();
    cluster.break({ fault: 'service-failed', node: ryzen });
    cluster.break({ fault: 'not-ready', node: ryzen });
    cluster.pass(1000);
    expect(await stateOf(cluster, 'kubelet')).toMatch(/^Waiting Fail/);
    expect((await machineStatus(cluster)).reasons[0]).toBe('kubelet not running');
    await cluster.run(`service kubelet restart -n ${ryzen}`);
    expect(await stateOf(cluster, 'kubelet')).toMatch(/^Running \?/);
    cluster.pass(4000);
    expect(await stateOf(cluster, 'kubelet')).toMatch(/^Running OK/);
    expect((await machineStatus(cluster)).ready).toBe(true);
    const { stdout } = await cluster.run(`get nodestatus -n ${ryzen} -o json`);
    expect(stdout).toContain('"nodeReady": true');
  });

  it('fails again while service-fails is active, and recovers once that is cleared', async () => {
    const cluster = practised();
    cluster.break({ fault: 'service-fails', node: ryzen });
    await cluster.run(`service kubelet restart -n ${ryzen}`);
    expect(await stateOf(cluster, 'kubelet')).toMatch(/^Running \?/);
    cluster.pass(1500);
    expect(await stateOf(cluster, 'kubelet')).toBe(
      'Waiting Fail Error running Containerd(kubelet), going to restart forever: task "kubelet" failed: exit code 1',
    );
    expect((await machineStatus(cluster)).ready).toBe(false);
    const health = await cluster.run(`health -n ${ryzen} --wait-timeout 1s`);
    expect(health.stderr).toContain(`${ryzen}: service "kubelet" not in expected state "Running"`);
    cluster.clear({ clear: 'service-fails', node: ryzen });
    await cluster.run(`service kubelet restart -n ${ryzen}`);
    cluster.pass(4000);
    expect(await stateOf(cluster, 'kubelet')).toMatch(/^Running OK/);
  });

  it('or stopped returns to its default state after a boot', async () => {
    const cluster = practised(createAgedScenario(start));
    await cluster.run(`service ext-tgtd stop -n ${oak}`);
    cluster.break({ fault: 'booting', node: oak });
    cluster.pass(20_000);
    cluster.clear({ clear: 'booting', node: oak });
    cluster.pass(20_000);
    expect(await stateOf(cluster, 'ext-tgtd', oak)).toMatch(/^Running \? Started task/);
  });

  it('is at first reported as unhealthy by `health`', async () => {
    const cluster = practised();
    await cluster.run(`service kubelet restart -n ${ryzen}`);
    const { stderr } = await cluster.run(`health -n ${ryzen} --wait-timeout 1s`);
    expect(stderr).toContain(`${ryzen}: service is not healthy: kubelet`);
  });
});

describe('an extension service', () => {
  it('stops and starts again', async () => {
    const cluster = practised(createAgedScenario(start));
    const stopped = await cluster.run(`service ext-iscsid stop -n ${oak}`);
    expect(stopped.stdout).toBe('NODE           RESPONSE\n192.168.7.11   Service "ext-iscsid" stopped\n');
    expect(await stateOf(cluster, 'ext-iscsid', oak)).toBe('Finished ? Service finished successfully');
    expect((await machineStatus(cluster, oak)).reasons).toEqual(['ext-iscsid not running']);
    await cluster.run(`service ext-iscsid restart -n ${oak}`);
    expect(await stateOf(cluster, 'ext-iscsid', oak)).toMatch(/^Running \? Started task ext-iscsid/);
    expect((await machineStatus(cluster, oak)).ready).toBe(true);
    expect((await cluster.run(`logs ext-iscsid -n ${oak}`)).exitCode).toBe(0);
  });

  it('fails to restart with the service-fails fault', async () => {
    const cluster = practised(createAgedScenario(start));
    cluster.break({ fault: 'service-fails', node: oak });
    await cluster.run(`service ext-iscsid restart -n ${oak}`);
    cluster.pass(2000);
    expect(await stateOf(cluster, 'ext-iscsid', oak)).toMatch(/^Waiting \? Error running .*"ext-iscsid"/);
    expect((await machineStatus(cluster, oak)).reasons).toEqual(['ext-iscsid not running']);
  });
});

describe('the simulated service API', () => {
  it.each([
    ['etcd', 'stop'],
    ['etcd', 'restart'],
    ['trustd', 'restart'],
    ['cri', 'stop'],
    ['kubelet', 'stop'],
  ])('rejects `service %s %s` as unsupported', async (id, verb) => {
    const cluster = practised();
    const { exitCode, stderr } = await cluster.run(`service ${id} ${verb} -n ${ryzen}`);
    expect(exitCode).toBe(1);
    expect(stderr).toBe(
      `error starting service: 1 error occurred:\n\t* ${ryzen}: rpc error: code = Unknown desc = service "${id}" doesn't support ${verb} operation via API\n\n\n`,
    );
    expect(cluster.moment().actions).toEqual([]);
  });

  it('does nothing when starting a service that already runs, even apid', async () => {
    const cluster = practised();
    expect((await cluster.run(`service apid start -n ${ryzen}`)).exitCode).toBe(0);
    expect(cluster.moment().actions).toEqual([]);
  });

  it.each([
    ['service nosuch stop', 'service "nosuch" not defined'],
    ['service kubelet kill', 'unsupported service action: "kill"'],
    ['service kubelet stop now', 'accepts at most 2 arg(s), received 3'],
  ])('refuses %s', async (command, words) => {
    const answer = await practised().run(`${command} -n ${ryzen}`);
    expect(answer.exitCode).toBe(1);
    expect(answer.stderr).toContain(words);
  });

  it('allows a restart for os:operator, but not for os:reader', async () => {
    expect((await practised(operator).run(`service kubelet restart -n ${ryzen}`)).exitCode).toBe(0);
    const cluster = practised({ ...createHomelabScenario(start), role: 'os:reader' });
    const { stderr } = await cluster.run(`service kubelet restart -n ${ryzen}`);
    expect(stderr).toContain(`${ryzen}: rpc error: code = PermissionDenied desc = not authorized`);
    expect(cluster.moment().actions).toEqual([]);
  });
});
