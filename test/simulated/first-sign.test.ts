import { describe, expect, it } from 'vitest';
import { tightAllowances } from '../../source/domain/base/allowance.ts';
import { getLastList } from '../../source/domain/base/loaded.ts';
import { selectClusterAnswer } from '../../source/state/cluster-answer.ts';
import { selectFindings } from '../../source/state/findings.ts';
import { openWatchedCluster } from '../helpers/watched-faults.ts';

const minute = 60_000;
const intel = '192.168.1.102';

type Lab = Awaited<ReturnType<typeof openWatchedCluster>>;

const listProblems = ({ store }: Lab) => selectFindings(store.getState()).map(({ name }) => name);
const getAnswer = ({ store }: Lab) => selectClusterAnswer(store.getState());

const hasRead = ({ runner }: Lab, since: number, command: string, address: string): boolean =>
  runner.calls.some(
    ({ at, text }) => at >= since && text.startsWith(command) && text.split(' -e ')[0]?.includes(address),
  );

async function passUntil(lab: Lab, isDone: () => boolean, maxMs: number): Promise<void> {
  const since = Date.now();
  while (!isDone()) {
    expect(Date.now() - since).toBeLessThan(maxMs);
    await lab.pass(1000);
  }
}

/** From then on, no examination of intel ends. */
async function hangExaminationOfIntel(lab: Lab): Promise<void> {
  let isHanging = false;
  lab.intercept(({ command, nodes }) => {
    if (command[0] !== 'processes' || nodes.join() !== intel) return null;
    isHanging = true;
    return new Promise(() => {});
  });
  lab.practice.applyFault({ name: 'cni-missing', node: 'intel' });
  await passUntil(lab, () => isHanging, 2 * minute);
}

function fillDiskOfRyzen({ practice, engine, store }: Lab): void {
  practice.applyFault({ name: 'disk-full', node: 'ryzen' });
  const problems = [{ type: 'DiskPressure', message: '', since: Date.now() }];
  const machines = getLastList(store.getState().kubernetesNodes);
  engine.feed.saveKubernetesNodes({
    value: machines.map((machine) => (machine.name === 'ryzen' ? { ...machine, problems } : machine)),
  });
}

describe('a node that returns', () => {
  it.each(['node-down', 'rebooting'] as const)('after %s is read before any full check is claimed', async (name) => {
    const lab = await openWatchedCluster(3);
    lab.practice.applyFault({ name, node: 'intel' });
    await passUntil(lab, () => lab.store.getState().nodes.byId[intel]?.contact.state === 'failing', 2 * minute);
    if (name === 'node-down') {
      await lab.pass(6 * minute);
      expect(lab.store.getState().round?.fullCheck?.at).toBeGreaterThan(Date.now() - 5 * minute);
      lab.practice.clearFaults();
    }
    const since = Date.now();
    const isRead = () => ['get volumestatus', 'get links'].every((command) => hasRead(lab, since, command, intel));
    const earlyClaims = new Set<string>();
    lab.store.subscribe(() => {
      const { mood, aside = '' } = getAnswer(lab);
      if (mood === 'healthy' && aside.startsWith('full check') && !isRead()) earlyClaims.add(aside);
    });
    await passUntil(lab, () => getAnswer(lab).mood === 'healthy', 5 * minute);
    await passUntil(lab, isRead, 20_000);
    expect(earlyClaims).toEqual(new Set());
    await passUntil(lab, () => getAnswer(lab).text === 'Everything is healthy.', 7 * minute);
  });
});

describe('DiskPressure', () => {
  it('gets its full disk found within seconds, while another node is examined', async () => {
    const lab = await openWatchedCluster(3);
    await hangExaminationOfIntel(lab);
    fillDiskOfRyzen(lab);
    await passUntil(lab, () => listProblems(lab).includes('disk-full'), 12_000);
  });

  it('gets the mounts read while health checks time out elsewhere', async () => {
    const lab = await openWatchedCluster(3);
    // The budget would restore the allowance after each response.
    lab.store.subscribe(({ allowance }) => {
      if (allowance.background) lab.store.setState({ allowance: tightAllowances.timeouts });
    });
    await lab.pass(10_000);
    const since = Date.now();
    fillDiskOfRyzen(lab);
    await passUntil(lab, () => listProblems(lab).includes('disk-full'), 12_000);
    expect(hasRead(lab, since, 'processes', '')).toBe(false);
  });
});

it('confirms a finding of the round while another node is examined', async () => {
  const lab = await openWatchedCluster(3);
  await hangExaminationOfIntel(lab);
  lab.practice.applyFault({ name: 'name-servers-down', node: 'ryzen' });
  await passUntil(lab, () => listProblems(lab).includes('dns'), 6 * minute);
});

it('ends five problems within three minutes of their repair', async () => {
  const lab = await openWatchedCluster(3);
  for (const name of ['disk-full', 'name-servers-down', 'volume-failed', 'link-renamed', 'kubespan-down'] as const)
    lab.practice.applyFault({ name, node: name === 'kubespan-down' ? 'ryzen' : 'intel' });
  lab.engine.feed.refresh();
  await lab.pass(3 * minute);
  expect(listProblems(lab)).toEqual(expect.arrayContaining(['disk-full', 'dns', 'volume', 'link', 'kubespan']));
  lab.practice.clearFaults();
  await passUntil(lab, () => listProblems(lab).length === 0, 3 * minute);
});
