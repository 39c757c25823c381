import { talosctlLine } from '../../command-line.ts';
import { getLoadError, lastValue } from '../../loaded.ts';
import { isVersion } from '../../minors.ts';
import { formatNodePlanNames } from '../../preflight/answers.ts';
import { finding } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { getVersionSkew, programFor } from '../../preflight/planned-commands.ts';
import type { Finding, TalosctlProgram } from '../../preflight/survey.ts';
import { type CheckRule, conclude, type Draft, getUpgradeTargets } from './check.ts';

/** Upgrading, pulling an image and getting the kubeconfig all need this role (docs/dev/talos.md, "Reading"). */
const needed = 'os:admin';

function roleFindings({ readOnly, roles }: PlanInput): readonly Finding[] {
  const findings: Finding[] = [];
  if (readOnly) {
    findings.push(
      finding(
        'warning',
        'this session is read-only: it can plan but not change anything',
        'to upgrade, start talos-tui without --read-only, or set readOnly to false',
      ),
    );
  }
  if (roles === null) {
    findings.push(
      finding(
        'warning',
        `could not check whether the talosconfig has the role ${needed}`,
        `check its roles: ${talosctlLine('config', 'info')}`,
      ),
    );
  } else if (!roles.includes(needed)) {
    const has = roles.length === 0 ? 'no role' : roles.join(', ');
    findings.push(
      finding(
        'blocked',
        `the talosconfig has ${has}, but an upgrade needs ${needed}`,
        `use a talosconfig with ${needed}`,
      ),
    );
  }
  return findings;
}

/** Checks whether this talosconfig and this session may upgrade at all. */
export const accessCheck: CheckRule = (input) =>
  conclude(
    { id: 'access', title: 'Access', passed: `the talosconfig has ${needed}`, findings: roleFindings(input) },
    input,
  );

/** Pairs a talosctl binary with the nodes that it upgrades. */
interface Use {
  readonly program: TalosctlProgram;
  readonly nodes: readonly NodePlan[];
}

function groupNodesByTalosctl({ survey }: PlanInput, draft: Draft): readonly Use[] {
  const uses = new Map<TalosctlProgram, NodePlan[]>();
  for (const node of getUpgradeTargets(draft)) {
    const program = programFor(node.from, survey.cluster.programs);
    uses.set(program, [...(uses.get(program) ?? []), node]);
  }
  return [...uses].map(([program, nodes]) => ({ program, nodes }));
}

const configure = 'configure a talosctl for its minor: talosctl.perMinor in config.json';

/** The available flags depend on the version, so an unknown version is as bad as no talosctl. */
function unknownVersion({ program, nodes }: Use): readonly Finding[] {
  const version = lastValue(program.version);
  if (program.version.status === 'loading' || (version !== null && isVersion(version))) return [];
  const error = getLoadError(program.version);
  const cause = version === null ? error?.message : `it reports ${version}`;
  const reason = `the version of ${program.path}, for ${formatNodePlanNames(nodes)}, is unknown: ${cause}`;
  return [finding('blocked', reason, error?.hint ?? 'check that it can be started')];
}

function tooFar({ program, nodes }: Use): readonly Finding[] {
  const version = lastValue(program.version);
  return nodes
    .filter(({ from }) => version !== null && getVersionSkew(program, from) === 'too far')
    .map(({ name, from, address }) =>
      finding('blocked', `talosctl ${version} and Talos ${from} on ${name} are more than one minor apart`, configure, {
        address,
        key: 'talosctl-skew',
      }),
    );
}

/** A talosctl that fits the version before the step may be too old after it, when it watches and verifies the node. */
function tooFarAfter({ program }: Use, { step }: Draft, before: readonly Finding[]): readonly Finding[] {
  if (!step || before.length > 0 || getVersionSkew(program, step.to) !== 'too far') return [];
  const reason = `talosctl ${lastValue(program.version)} is more than one minor away from ${step.to}, which the nodes run after the step`;
  return [finding('warning', reason, 'use a newer talosctl for the next step')];
}

function passedText(uses: readonly Use[]): string {
  const summaries = uses.map(({ program, nodes }) => {
    const skews = nodes.map(({ from }) => getVersionSkew(program, from));
    const skew = skews.every((one) => one === 'same') ? 'the same minor' : 'at most one minor apart';
    return `talosctl ${lastValue(program.version)}: ${skew}`;
  });
  return summaries.join(', ');
}

export const talosctlCheck: CheckRule = (input, draft) => {
  const uses = groupNodesByTalosctl(input, draft);
  const findings = uses.flatMap((use) => {
    const before = [...unknownVersion(use), ...tooFar(use)];
    return [...before, ...tooFarAfter(use, draft, before)];
  });
  const reading = uses.filter(({ program }) => program.version.status === 'loading');
  const paths = reading.map(({ program }) => program.path).join(', ');
  return conclude(
    {
      id: 'talosctl',
      title: 'talosctl',
      passed: passedText(uses),
      isNeeded: uses.length > 0,
      findings,
      reading: reading.length === 0 ? null : `the version of ${paths}`,
    },
    input,
  );
};
