import { describe, expect, it, vi } from 'vitest';
import type { InsecureProbeResult } from '../../../source/domain/cluster/nodes/machine.ts';
import { buildDefaultChoices } from '../../../source/domain/deploy/choices.ts';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import type { MemberObservation } from '../../../source/state/deploy/deploy-state.ts';
import { createDeployment, type DeployDependencies } from '../../../source/state/deploy/deployment.ts';
import type { DeployRecord } from '../../../source/state/deploy/record.ts';
import { AppError } from '../../../source/text/errors.ts';
import { machineOf } from '../../helpers/machines.ts';

const address = '192.168.1.101';
const unknown: MemberObservation = { response: 'unknown', stage: null, isReady: false, waitsFor: null, etcd: null };

const record: DeployRecord = {
  version: 1,
  folder: '/talos',
  name: 'homelab',
  talosconfig: '/config',
  hasNewSecrets: true,
  isAddition: false,
  isPrepared: false,
  machines: [
    {
      address,
      hostname: 'ryzen',
      role: 'controlplane',
      disk: 'sda',
      diskMark: null,
      configuredAt: null,
      isLeftOut: false,
    },
  ],
  others: [],
  bootstrap: null,
  isFinished: false,
};

/** One machine that does as it is told. */
function openLab(change: Partial<DeployDependencies> = {}) {
  const events: string[] = [];
  const world = { without: 'answers' as InsecureProbeResult, member: unknown };
  const tools: DeployDependencies = {
    now: Date.now,
    maintenance: {
      probe: async () => world.without,
      read: async () => machineOf(),
      async configure(_address, file, fingerprint) {
        events.push(`apply ${file} ${fingerprint}`);
        world.without = 'configured';
        world.member = {
          response: 'answers',
          stage: 'booting',
          isReady: false,
          waitsFor: null,
          etcd: 'waiting',
        };
        return { kind: 'taken' };
      },
    },
    members: () => ({
      observe: async () => world.member,
      async bootstrap() {
        events.push('bootstrap');
        world.member = {
          response: 'answers',
          stage: 'running',
          isReady: true,
          waitsFor: null,
          etcd: 'running',
        };
        return { kind: 'taken' };
      },
    }),
    fingerprint: async () => 'PRINT',
    planFiles: async () => [],
    prepare: async () => record,
    withConfiguration: (_machine, use) => use('file'),
    note: (_address, what, outcome) => void events.push(`note ${what[1]} ${outcome}`),
    save: ({ machines: [one], bootstrap, isFinished }) =>
      void events.push(
        `save ${one?.configuredAt === null ? 'waiting' : 'configured'}${bootstrap ? ' bootstrap' : ''}${isFinished ? ' finished' : ''}`,
      ),
    ...change,
  };
  return { tools, world, events };
}

const step = (kind: string, deployment: ReturnType<typeof createDeployment>) =>
  vi.waitFor(() => expect(deployment.step().kind).toBe(kind), { timeout: 60_000 });

describe('a deployment', () => {
  it('records each command before running it', async () => {
    const { tools, events } = openLab();
    const deployment = createDeployment(tools, null);
    deployment.add([address]);
    await vi.waitFor(() => expect(deployment.store.getState().fingerprints).toEqual({ [address]: 'PRINT' }), {
      timeout: 60_000,
    });
    await deployment.prepare(buildDefaultChoices([machineOf()], builtInReleases));
    await step('configure', deployment);
    await deployment.configure(address);
    await step('bootstrap', deployment);
    await deployment.bootstrap(address);
    await step('finished', deployment);
    deployment.finish();
    deployment.stop();
    expect(events).toEqual([
      'save waiting',
      'note apply-config begun',
      'save configured',
      'apply file PRINT',
      'note apply-config exit code 0',
      'save configured bootstrap',
      'bootstrap',
      'save configured bootstrap finished',
    ]);
  });

  it('resumes after an interruption from the state that the machines report', async () => {
    const { tools, world } = openLab();
    world.without = 'configured';
    world.member = { response: 'answers', stage: 'booting', isReady: false, waitsFor: null, etcd: 'waiting' };
    // Killed between the note and the order: the machine may have its configuration, or not.
    const noted = { ...record, machines: record.machines.map((one) => ({ ...one, configuredAt: 1 })) };
    const deployment = createDeployment(tools, noted);
    await step('bootstrap', deployment);
    deployment.stop();
  });

  it('remembers an earlier bootstrap attempt when another control plane refuses to bootstrap', async () => {
    const first = { address: '192.168.1.102', at: 1 };
    const [ryzen] = record.machines;
    const intel = { ...ryzen, address: first.address, hostname: 'intel', isLeftOut: true };
    const saved: DeployRecord['bootstrap'][] = [];
    const bootstrap = vi.fn(async () => {
      const failure = { kind: 'other', message: 'permission denied', hint: null } as const;
      return { kind: 'refused', failure } as const;
    });
    const { tools } = openLab({
      members: () => ({ observe: async () => unknown, bootstrap }),
      save: (one) => void saved.push(one.bootstrap),
    });
    const machines = [...record.machines, intel as DeployRecord['machines'][number]];
    const deployment = createDeployment(tools, { ...record, machines, others: ['m1mac'], bootstrap: first });
    expect(await deployment.bootstrap(address)).toBe(false);
    deployment.stop();
    expect(saved).toEqual([{ address, at: expect.any(Number), earlier: [first.address] }, first]);
    expect(bootstrap).toHaveBeenCalledWith(address, expect.anything(), ['intel', 'm1mac']);
  });

  it.each([
    ['answers', true],
    ['configured', true],
    ['refused', true],
    ['silent', false],
  ] as const)('accepts a virtual IP only if it is unused (probe result: %s)', async (without, isTaken) => {
    const { tools, world } = openLab();
    world.without = without;
    const deployment = createDeployment(tools, null);
    const choices = buildDefaultChoices([machineOf()], builtInReleases);
    const plan = (endpoint: string): Promise<boolean> =>
      deployment.planFiles({ ...choices, cluster: { ...choices.cluster, endpoint, isVirtual: true } });
    expect(await plan('192.168.1.50')).toBe(!isTaken);
    deployment.add(['192.168.1.60']);
    expect(await plan('192.168.1.60')).toBe(false);
    deployment.stop();
  });

  it("keeps a machine's last state after a single missed response", async () => {
    vi.useFakeTimers();
    const { tools, world } = openLab();
    const running: MemberObservation = { ...unknown, response: 'answers', stage: 'running', isReady: true };
    const silent: MemberObservation = { ...unknown, response: 'silent' };
    const looks = [running, silent, running, silent, silent];
    let looked = 0;
    const observe = async (): Promise<MemberObservation> => looks[Math.min(looked++, looks.length - 1)] ?? silent;
    world.without = 'silent';
    const deployment = createDeployment(
      { ...tools, members: () => ({ observe, bootstrap: async () => ({ kind: 'taken' }) }) },
      record,
    );
    const responses: (string | undefined)[] = [];
    while (looked < 5) {
      await vi.advanceTimersByTimeAsync(500);
      responses[looked - 1] = deployment.store.getState().observations[address]?.member?.response;
    }
    deployment.stop();
    vi.useRealTimers();
    expect(responses).toEqual(['answers', 'answers', 'answers', 'answers', 'silent']);
  });

  it('does not start while the configuration of one machine is not valid', async () => {
    const file = { file: 'cluster.yaml', text: 'a', before: null, isPresent: true };
    const { tools, events } = openLab({
      planFiles: async () => [file],
      withConfiguration: async ({ hostname }) => {
        throw new AppError('other', `the configuration of ${hostname} is not valid`);
      },
    });
    const deployment = createDeployment(tools, null);
    expect(await deployment.prepare(buildDefaultChoices([machineOf()], builtInReleases))).toBe(false);
    expect(deployment.store.getState()).toMatchObject({
      record: null,
      // As it is after this attempt.
      files: [file],
      lastFailure: { message: 'the configuration of ryzen is not valid' },
    });
    deployment.stop();
    expect(events).toEqual([]);
  });

  it('sends no configuration if the audit log fails or the machine is already configured', async () => {
    const { tools, world, events } = openLab({
      note() {
        throw new AppError('other', 'the disk is full');
      },
    });
    const deployment = createDeployment(tools, record);
    await step('configure', deployment);
    expect(await deployment.configure(address)).toBe(false);
    expect(deployment.store.getState().lastFailure?.message).toBe('the disk is full');
    world.without = 'configured';
    expect(await deployment.configure(address)).toBe(false);
    expect(deployment.store.getState().lastFailure?.message).toBe('ryzen is no longer waiting for a configuration');
    expect(events).toEqual([]);
    deployment.stop();
  });

  it('pins the new certificate fingerprint when it resends a configuration after a restart', async () => {
    const { tools, world, events } = openLab();
    const prints = ['FIRST', 'SECOND'];
    const fingerprint = async (): Promise<string> => prints.shift() ?? 'none';
    const clock = { now: 0 };
    const deployment = createDeployment({ ...tools, fingerprint, now: () => clock.now }, record);
    await step('configure', deployment);
    await deployment.configure(address);
    await step('bootstrap', deployment);
    // The installation has failed.
    clock.now = 90_000;
    Object.assign(world, { without: 'answers', member: unknown });
    await step('stuck', deployment);
    deployment.again(address);
    await step('configure', deployment);
    await deployment.configure(address);
    deployment.stop();
    expect(events.filter((one) => one.startsWith('apply'))).toEqual(['apply file FIRST', 'apply file SECOND']);
  });

  it('does not offer to configure a machine again right after configuring it', async () => {
    const { tools } = openLab();
    const deployment = createDeployment(tools, record);
    await step('configure', deployment);
    const steps: string[] = [];
    deployment.store.subscribe(() => steps.push(deployment.step().kind));
    await deployment.configure(address);
    expect(steps.at(-1)).not.toBe('configure');
    deployment.stop();
  });

  it('does not forget that a machine is installing when it is included again', async () => {
    const { tools, world } = openLab();
    Object.assign(world, { without: 'configured' });
    const configured = {
      ...record.machines[0],
      configuredAt: Date.now(),
    } as DeployRecord['machines'][number];
    const deployment = createDeployment(tools, { ...record, machines: [configured] });
    deployment.leaveOut(address);
    await step('empty', deployment);
    deployment.again(address);
    expect(deployment.store.getState().record?.machines).toEqual([configured]);
    deployment.stop();
  });

  it('offers to retry a machine that rejected its configuration', async () => {
    const { tools } = openLab();
    const refusal = { kind: 'other', message: 'unknown keys', hint: null } as const;
    const maintenance = {
      ...tools.maintenance,
      configure: async () => ({ kind: 'refused', failure: refusal }) as const,
    };
    const deployment = createDeployment({ ...tools, maintenance }, record);
    await step('configure', deployment);
    await deployment.configure(address);
    expect(deployment.store.getState().lastFailure).toEqual(refusal);
    expect(deployment.step()).toEqual({ kind: 'configure', address });
    deployment.stop();
  });
});
