import { describe, expect, it } from 'vitest';
import type { UpgradePath } from '../../../source/domain/preflight/plan.ts';
import { builtInReleases, extendReleases } from '../../../source/domain/talos/releases.ts';
import { computeUpgradePath } from '../../../source/domain/upgrade/path.ts';
import { releases } from '../../helpers/releases.ts';

interface Question {
  readonly talos: readonly (string | null)[];
  readonly kubernetes?: readonly (string | null)[];
  readonly target: string | null;
  readonly table?: typeof releases;
}

const pathOf = ({ talos, kubernetes = ['v1.34.1'], target, table = releases }: Question): UpgradePath =>
  computeUpgradePath({ talosVersions: talos, kubernetesVersions: kubernetes, target, releases: table });

const stepsOf = (path: UpgradePath) =>
  path.steps.map((step) => (step.kind === 'talos' ? `Talos ${step.to}` : `Kubernetes ${step.to}`));
const problemsOf = (path: UpgradePath) => path.problems.map(({ status, reason }) => `${status}: ${reason}`);

describe('the path from v1.6.4 with Kubernetes 1.29', () => {
  const talos = ['v1.6.4', 'v1.6.4', 'v1.6.4'];
  const kubernetes = ['v1.29.1', 'v1.29.1', 'v1.29.1'];
  const hops = ['Talos v1.6.8', 'Talos v1.7.7', 'Talos v1.8.4', 'Talos v1.9.6', 'Talos v1.10.9', 'Talos v1.11.6'];

  it('visits the latest patch of every minor, and upgrades Kubernetes as late as possible', () => {
    const path = pathOf({ talos, kubernetes, target: 'v1.13.9' });
    expect(stepsOf(path)).toEqual([
      ...hops,
      'Kubernetes v1.30.5',
      'Talos v1.12.11',
      'Kubernetes v1.31.4',
      'Talos v1.13.9',
    ]);
    expect(path.problems).toEqual([]);
    expect(path.steps[0]).toEqual({
      kind: 'talos',
      from: 'v1.6.4',
      to: 'v1.6.8',
      why: 'latest patch',
      etcd: null,
    });
    expect(path.steps[1]).toMatchObject({ from: 'v1.6.8', why: 'next minor' });
    expect(path.steps[6]).toEqual({
      kind: 'kubernetes',
      from: 'v1.29.1',
      to: 'v1.30.5',
      why: 'Talos v1.12.11 works with Kubernetes 1.30 to 1.35',
    });
    expect(path.steps[8]).toMatchObject({ from: 'v1.30.5' });
    expect(path.steps.at(-1)).toMatchObject({ from: 'v1.12.11', why: 'target' });
  });

  it('marks the one step that changes the etcd minor', () => {
    const changes = pathOf({ talos, kubernetes, target: 'v1.13.9' }).steps.filter(
      (step) => step.kind === 'talos' && step.etcd !== null,
    );
    expect(changes).toEqual([expect.objectContaining({ to: 'v1.11.6', etcd: { from: '3.5', to: '3.6' } })]);
  });

  it.each([
    ['v1.6.8', 1],
    ['v1.6.6', 1],
    ['v1.7.7', 2],
    ['v1.7.1', 2],
    ['v1.8.4', 3],
    ['v1.9.6', 4],
    ['v1.10.9', 5],
    ['v1.11.6', 6],
    ['v1.12.11', 8],
    ['v1.13.3', 10],
  ])('to %s has %i steps', (target, count) => {
    const path = pathOf({ talos, kubernetes, target });
    expect(path.steps).toHaveLength(count);
    expect(path.steps.at(-1)).toMatchObject({ kind: 'talos', to: target, why: 'target' });
    expect(path.problems).toEqual([]);
  });

  it('goes straight to the next minor from the latest known patch or a newer one', () => {
    for (const running of ['v1.12.11', 'v1.12.13']) {
      expect(stepsOf(pathOf({ talos: [running], target: 'v1.13.9' }))).toEqual(['Talos v1.13.9']);
    }
  });

  it('goes from a running pre-release to the latest patch of its minor first', () => {
    const path = pathOf({ talos: ['v1.12.0-beta.1'], target: 'v1.13.9' });
    expect(stepsOf(path)).toEqual(['Talos v1.12.11', 'Talos v1.13.9']);
  });
});

describe('Kubernetes on the path', () => {
  it('is upgraded one minor at a time, including minors that no Talos release defaults to', () => {
    const path = pathOf({ talos: ['v1.6.4'], kubernetes: ['v1.24.3'], target: 'v1.9.6' });
    expect(stepsOf(path)).toEqual([
      'Talos v1.6.8',
      'Kubernetes v1.25.16',
      'Talos v1.7.7',
      'Kubernetes v1.26.15',
      'Talos v1.8.4',
      'Kubernetes v1.27.16',
      'Talos v1.9.6',
    ]);
  });

  it('is upgraded first if it is already too old for the running Talos', () => {
    const path = pathOf({ talos: ['v1.12.3'], kubernetes: ['v1.28.2'], target: 'v1.12.11' });
    expect(stepsOf(path)).toEqual(['Kubernetes v1.29.7', 'Kubernetes v1.30.5', 'Talos v1.12.11']);
  });

  it('blocks only the Talos minor upgrade that it is too new for', () => {
    const path = pathOf({ talos: ['v1.11.2'], kubernetes: ['v1.34.1', 'v1.36.0'], target: 'v1.13.9' });
    expect(stepsOf(path)).toEqual(['Talos v1.11.6', 'Talos v1.12.11', 'Talos v1.13.9']);
    expect(problemsOf(path)).toEqual([
      'warning: Kubernetes runs in two versions, v1.34.1 and v1.36.0',
      'warning: Kubernetes v1.36.0 is too new: Talos v1.11.6 works with Kubernetes 1.29 to 1.34',
      'blocked: Kubernetes v1.36.0 is too new: Talos v1.12.11 works with Kubernetes 1.30 to 1.35',
    ]);
  });

  it('causes a warning and gets no upgrade step if its version is unknown', () => {
    const path = pathOf({ talos: ['v1.11.6'], kubernetes: [null, null], target: 'v1.13.9' });
    expect(stepsOf(path)).toEqual(['Talos v1.12.11', 'Talos v1.13.9']);
    expect(problemsOf(path)).toEqual([
      'warning: the Kubernetes version is unknown, so its upgrade cannot be planned or checked',
    ]);
  });

  it('causes a warning if its version is unknown on some nodes', () => {
    const path = pathOf({
      talos: ['v1.12.3'],
      kubernetes: ['v1.34.1', null, 'not a version'],
      target: 'v1.12.11',
    });
    expect(problemsOf(path)).toEqual(['warning: the Kubernetes version of 2 of 3 nodes is unknown']);
  });

  it('is never downgraded after a partial upgrade', () => {
    const kubernetes = ['v1.30.9', 'v1.29.1'];
    const path = pathOf({ talos: ['v1.11.6'], kubernetes, target: 'v1.12.11' });
    expect(stepsOf(path)).toEqual(['Kubernetes v1.30.9', 'Talos v1.12.11']);
    expect(path.steps[0]).toMatchObject({ from: 'v1.29.1' });
    expect(path.problems).toEqual([
      expect.objectContaining({
        status: 'warning',
        reason: 'Kubernetes runs in two versions, v1.29.1 and v1.30.9',
        remedy: 'finish the Kubernetes upgrade first',
      }),
    ]);
  });

  it('may run different patch versions across nodes', () => {
    const path = pathOf({ talos: ['v1.12.3'], kubernetes: ['v1.34.1', 'v1.34.3'], target: 'v1.12.11' });
    expect(path.problems).toEqual([]);
  });

  it('causes a warning if the supported range of the new Talos is unknown', () => {
    const table = extendReleases(releases, [
      { minor: '1.14', latest: 'v1.14.1' },
      { minor: '1.15', latest: 'v1.15.2' },
    ]);
    const path = pathOf({ talos: ['v1.14.1'], kubernetes: ['v1.36.1'], target: 'v1.15.2', table });
    expect(stepsOf(path)).toEqual(['Talos v1.15.2']);
    expect(problemsOf(path)).toEqual(['warning: unknown which Kubernetes versions Talos v1.15.2 works with']);
  });

  it('causes a warning if the supported range of the previous Talos is unknown', () => {
    const path = pathOf({ talos: ['v1.5.6'], kubernetes: ['v1.23.17'], target: 'v1.6.8' });
    expect(stepsOf(path)).toEqual(['Kubernetes v1.24.17', 'Talos v1.6.8']);
    expect(problemsOf(path)).toEqual(['warning: unknown which Kubernetes versions Talos v1.5.6 works with']);
  });

  it('falls back to patch .0, with a warning, if no patch of a minor is known', () => {
    const range = { oldest: '1.37', newest: '1.42' };
    const table = extendReleases(releases, [{ minor: '1.14', latest: 'v1.14.1', kubernetesRange: range }]);
    const path = pathOf({ talos: ['v1.13.9'], kubernetes: ['v1.35.4'], target: 'v1.14.1', table });
    expect(stepsOf(path)).toEqual(['Kubernetes v1.36.3', 'Kubernetes v1.37.0', 'Talos v1.14.1']);
    expect(problemsOf(path)).toEqual([
      'warning: no patch release of Kubernetes 1.37 is known, so the plan uses v1.37.0',
      'blocked: Kubernetes 1.37 is needed first, but Talos v1.13.9 works with Kubernetes 1.31 to 1.36',
    ]);
  });
});

describe('the target', () => {
  it.each([
    [null, 'the target version is unknown'],
    ['latest', 'latest is not a version'],
    ['1.13', '1.13 is not a version'],
    ['v1.10.6', 'v1.10.6 is too far back from the running Talos 1.12: an installer accepts only one newer minor'],
  ])('%s is rejected', (target, reason) => {
    const path = pathOf({ talos: ['v1.12.3'], target });
    expect(path.steps).toEqual([]);
    expect(path.problems).toEqual([expect.objectContaining({ status: 'blocked', reason, canOverride: false })]);
  });

  it('is blocked if no node has reported its version', () => {
    const path = pathOf({ talos: [null, null], target: 'v1.13.9' });
    expect(path.steps).toEqual([]);
    expect(problemsOf(path)).toEqual(['blocked: no node has reported its Talos version']);
  });

  it('may be an older version, with a warning of what going back does not undo', () => {
    const path = pathOf({ talos: ['v1.12.5', 'v1.12.6'], target: 'v1.12.3' });
    expect(path.steps).toEqual([{ kind: 'talos', from: 'v1.12.6', to: 'v1.12.3', why: 'target', etcd: null }]);
    expect(problemsOf(path)).toEqual([
      'warning: a downgrade to v1.12.3 does not undo what v1.12.6 has changed in /var, in the firmware or in Kubernetes',
    ]);
  });

  it('needs no steps if all nodes already run it', () => {
    expect(pathOf({ talos: ['v1.13.9', 'v1.13.9'], kubernetes: [null], target: 'v1.13.9' })).toEqual({
      steps: [],
      problems: [],
    });
  });

  it.each(['v1.13.10', 'v1.15.0'])('%s is allowed with a warning although it is not in the release table', (target) => {
    const table = extendReleases(releases, [{ minor: '1.14', latest: 'v1.14.1' }]);
    const running = target === 'v1.15.0' ? 'v1.14.1' : 'v1.13.9';
    const path = pathOf({ talos: [running], target, table });
    expect(stepsOf(path)).toEqual([`Talos ${target}`]);
    expect(path.problems[0]).toMatchObject({
      status: 'warning',
      reason: `${target} is not in the release table of 2026-08-31`,
    });
  });

  it('may be a pre-release, with a warning', () => {
    const path = pathOf({ talos: ['v1.13.9'], target: 'v1.14.0-rc.1' });
    expect(path.steps).toEqual([
      {
        kind: 'talos',
        from: 'v1.13.9',
        to: 'v1.14.0-rc.1',
        why: 'target',
        etcd: { from: '3.6', to: '3.7' },
      },
    ]);
    expect(problemsOf(path)).toEqual(['warning: v1.14.0-rc.1 is a pre-release']);
  });

  it('causes no warning if config.json lists it', () => {
    const table = extendReleases(releases, [
      { minor: '1.13', latest: 'v1.13.10' },
      { minor: '1.14', latest: 'v1.14.2' },
      { minor: '1.15', latest: 'v1.15.2', etcd: '3.7', kubernetesRange: { oldest: '1.33', newest: '1.38' } },
    ]);
    const path = pathOf({ talos: ['v1.13.1'], kubernetes: ['v1.32.4'], target: 'v1.15.2', table });
    expect(stepsOf(path)).toEqual(['Talos v1.13.10', 'Talos v1.14.2', 'Kubernetes v1.33.6', 'Talos v1.15.2']);
    expect(path.problems).toEqual([]);
  });
});

describe('a path with intermediate versions', () => {
  it('is blocked at a minor that has only a known pre-release', () => {
    const path = pathOf({ talos: ['v1.12.3'], target: 'v1.15.0' });
    expect(stepsOf(path)).toEqual(['Talos v1.12.11', 'Talos v1.13.9']);
    expect(path.problems[0]).toEqual({
      status: 'blocked',
      reason: 'no release of Talos 1.14, an intermediate step, is known',
      remedy: 'add the latest patch of Talos 1.14 to the releases in config.json',
      address: null,
      canOverride: false,
      concerns: [],
      isOverridden: false,
    });
  });

  it('is blocked across major versions', () => {
    const path = pathOf({ talos: ['v1.13.9'], target: 'v2.0.0' });
    expect(path.steps).toEqual([]);
    expect(problemsOf(path)).toContain('blocked: no known upgrade path from Talos 1.13 to Talos 2.0');
  });

  it('warns if the latest patch of the running minor is unknown', () => {
    const path = pathOf({ talos: ['v1.4.8'], kubernetes: ['v1.27.1'], target: 'v1.5.6' });
    expect(stepsOf(path)).toEqual(['Talos v1.5.6']);
    expect(problemsOf(path)).toContain('warning: the latest patch of Talos 1.4 is unknown');
  });

  it('is blocked if an installer requires a newer source version', () => {
    const table = extendReleases(releases, [
      { minor: '1.14', latest: 'v1.14.1' },
      {
        minor: '1.15',
        latest: 'v1.15.0',
        oldestSource: '1.15',
        kubernetesRange: { oldest: '1.33', newest: '1.38' },
      },
    ]);
    const path = pathOf({ talos: ['v1.14.1'], target: 'v1.15.0', table });
    expect(problemsOf(path)).toEqual([
      'blocked: v1.15.0 cannot be installed from v1.14.1: it needs Talos 1.15 or newer',
    ]);
  });
});

describe('with mixed Talos versions, the path', () => {
  it('starts at the oldest version', () => {
    const path = pathOf({ talos: ['v1.13.1', 'v1.11.6', 'v1.12.11'], target: 'v1.13.9' });
    expect(stepsOf(path)).toEqual(['Talos v1.12.11', 'Talos v1.13.9']);
    expect(path.steps[0]).toMatchObject({ from: 'v1.11.6' });
    expect(path.problems).toEqual([]);
  });

  it('leaves nodes newer than the target alone, with a warning', () => {
    const path = pathOf({ talos: ['v1.13.1', 'v1.12.3', 'v1.12.11'], target: 'v1.12.11' });
    expect(stepsOf(path)).toEqual(['Talos v1.12.11']);
    expect(problemsOf(path)).toEqual(['warning: 1 of 3 nodes run a newer version than v1.12.11 and stay as they are']);
  });

  it('takes newer nodes back if no node is older than the target', () => {
    const path = pathOf({ talos: ['v1.13.1', 'v1.12.11'], target: 'v1.12.11' });
    expect(stepsOf(path)).toEqual(['Talos v1.12.11']);
  });

  it('warns that nodes with an unknown version may be older', () => {
    const path = pathOf({ talos: ['v1.12.11', null, 'not a version'], target: 'v1.13.9' });
    expect(stepsOf(path)).toEqual(['Talos v1.13.9']);
    expect(problemsOf(path)).toEqual([
      'warning: the Talos version of 2 of 3 nodes is unknown; the path may start at an older version',
    ]);
  });
});

describe('the path to Talos 1.15', () => {
  const table = extendReleases(builtInReleases, [{ minor: '1.15', latest: 'v1.15.0' }]);
  const steps = (talos: string, kubernetes: string) =>
    stepsOf(pathOf({ talos: [talos], kubernetes: [kubernetes], target: 'v1.15.0', table }));

  it('first upgrades Kubernetes to 1.33, the oldest supported minor', () => {
    expect(steps('v1.14.9', 'v1.32.4')).toEqual(['Kubernetes v1.33.13', 'Talos v1.15.0']);
    expect(steps('v1.14.9', 'v1.37.1')).toEqual(['Talos v1.15.0']);
  });

  it('goes from 1.13 through 1.14, even though the installer accepts 1.13', () => {
    const [first, ...others] = steps('v1.13.14', 'v1.36.3');
    expect(first).toMatch(/^Talos v1\.14\./);
    expect(others).toEqual(['Talos v1.15.0']);
  });
});
