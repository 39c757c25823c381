import { describe, expect, it } from 'vitest';
import type { Application, FailingContainer } from '../../../source/domain/apps/types.ts';
import { completeFindings, type DoctorFinding } from '../../../source/domain/doctor/finding.ts';
import { toAppFacts } from '../../../source/domain/doctor/pods/app-facts.ts';
import { findAppProblems } from '../../../source/domain/doctor/pods/app-findings.ts';
import { assignApps } from '../../../source/domain/problems/app-problems.ts';
import { toProblemSources } from '../../../source/state/problems.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { compareProblem, withDetails } from '../../helpers/differences.ts';
import { crashingPod, minute, troubledApp, upgradeNode, withExtensions } from '../../helpers/upgrades.ts';

const loss = {
  kind: 'extension',
  id: 'cloudflared',
  from: { name: 'cloudflared' },
  to: null,
  after: minute(0),
  at: minute(0),
};
const nodes = [{ ...withExtensions(upgradeNode('intel')), factChanges: [loss] }];
const now = minute(600);

function crashing(since: number, reason: string, more: Partial<Application> = {}): Application {
  const failing: FailingContainer = {
    name: 'cloudflared',
    image: 'cloudflared',
    memoryLimitBytes: 1 << 20,
    isRunning: false,
    waiting: null,
    exit: { code: 1, reason, message: '' },
  };
  return troubledApp(since, [crashingPod('intel', since, { id: 'apps/cloudflared-xkzpq', failing })], more);
}

function compare(app: Application) {
  const [finding] = completeFindings(findAppProblems([app], toAppFacts({}), new Set()));
  const problem = { ...finding, concerns: nodes.map(({ address }) => address) };
  return compareProblem(
    problem,
    [null],
    nodes.map((node) => withDetails(node, {}, now)),
    { now, problemApps: [app] },
  );
}

const diagnose = (app: Application): DoctorFinding => compare(app).cause;

function toProblem(app: Application, confirmed?: DoctorFinding) {
  const chains = confirmed ? [{ cause: confirmed, follows: [] }] : [];
  return assignApps([], {
    ...toProblemSources(clusterOf(nodes)),
    apps: [app],
    chains,
    groups: [compare(app)],
    upgrades: { now },
  }).ofApps[0];
}

describe('an application on a node that has lost an extension', () => {
  it.each(['OOMKilled', 'Error'])('is not tied to it by its own name, after the exit %s', (reason) => {
    const app = crashing(500, reason);
    expect(diagnose(app).next).not.toContain('extension');
    expect(toProblem(app)?.remedy?.next).not.toContain('extension');
  });

  it('gets the same advice from the doctor and the screen while it is up between crashes', () => {
    const pods = crashing(1, 'Error').pods.map((pod) => ({ ...pod, id: 'apps/web-1' }));
    const app = troubledApp(1, pods, { state: 'up', trouble: 'between crashes' });
    const next = 'If that is the cause, add the extension cloudflared to intel.';
    expect(diagnose(app).next).toBe(next);
    expect(toProblem(app)?.remedy?.next).toBe(next);
  });
});

it('gives a problem the remedy of the doctor’s finding, once that is confirmed', () => {
  const app = crashing(500, 'Error');
  const next = 'The machine config already has a setting for this.';
  expect(toProblem(app, { ...diagnose(app), next })?.remedy?.next).toBe(next);
});
