import type { StepOf } from '../../domain/advice/steps.ts';
import { lookWithTalosTui } from '../../domain/advice/steps.ts';
import { findClusterEndBlocker } from '../../domain/guards/check-steps.ts';
import { toActionRequest, toPowerTask } from '../../domain/guards/requests.ts';
import type { PowerPlan } from '../../domain/power/types.ts';
import type { NodeLabel } from '../../domain/preflight/answers.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectDiagnosis } from '../../state/doctor/select-diagnosis.ts';
import { selectMembers } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { runNodeAction } from './action.ts';
import type { RequestedChange } from './command.ts';
import { getFix } from './fixes.ts';
import { runPowerTask } from './power.ts';
import type { NodeChangeContext } from './preview.ts';

type FixChange = Extract<RequestedChange, { readonly kind: 'fix' }>;

/** An etcd member or a Node object may have no machine. Returns null if the subject is a machine. */
export function findFixSubject({ name: fixName, subject }: FixChange, state: ClusterState): NodeLabel | null {
  const kind = getFix(fixName).subject;
  if (kind === 'NODE') return null;
  const member = kind === 'ID' ? selectMembers(state).find(({ id }) => id === subject) : undefined;
  const name = member?.name || sanitizeLine(subject);
  return { name, address: member?.address ?? name };
}

const doctorTimeoutMs = 120_000;

/** The node may have recovered since the advice was printed, and its plan would still allow a wipe. */
async function findNeedlessWipeBlocker(
  { engine, setup }: NodeChangeContext,
  { node, partition, isGraceful }: StepOf<'wipe'>,
): Promise<string | null> {
  const doctor = (await import('../../program/doctor/doctor.ts')).openDoctor(engine, setup);
  await doctor.read(AbortSignal.timeout(doctorTimeoutMs), { scansWorkers: true });
  const isAdvised = selectDiagnosis(engine.store.getState(), doctor.store.getState())
    .problems.flatMap(({ steps = [] }) => steps)
    .some(
      (step) =>
        step.action === 'wipe' &&
        step.node.address === node.address &&
        step.partition === partition &&
        step.isGraceful === isGraceful,
    );
  const command = setup.commandLines.formatStep(lookWithTalosTui('doctor'));
  return isAdvised ? null : `the doctor does not advise this wipe now; run: ${command}`;
}

/** Returns the exit code. */
export function runFix(job: NodeChangeContext, change: FixChange): Promise<number> {
  const { purpose, toStep } = getFix(change.name);
  const step = toStep(job.target, change);
  const request = toActionRequest(step);
  if (request) return runNodeAction(job, request);
  const task = toPowerTask(step);
  if (!task) throw new Error(`${step.action} has no plan`);
  const findBlocker = async (plan: PowerPlan): Promise<string | null> =>
    findClusterEndBlocker(plan) ?? (step.action === 'wipe' ? findNeedlessWipeBlocker(job, step) : null);
  return runPowerTask(job, { task, purpose, findBlocker, overrides: change.overrides });
}
