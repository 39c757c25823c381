import { stillReadyMessage } from '../../domain/actions/dead-machine.ts';
import type { ActionStep } from '../../domain/actions/types.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import type { NodeLabel } from '../../domain/preflight/answers.ts';
import { describePodLosses } from '../../domain/preflight/pod-losses.ts';
import {
  emptyReplacementHistory,
  listPendingRemovals,
  nextReplacementStep,
  type RemovalRequest,
} from '../../domain/recovery/replacement.ts';
import { openActions } from '../../program/actions/actions.ts';
import { waitForActionPhase } from '../../program/actions/wait-for-phase.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import type { Engine } from '../../program/engine.ts';
import { acceptsUntestedTalos } from '../../program/recovery/recovery-context.ts';
import { selectAdvise } from '../../state/advice.ts';
import { findNodeRemains } from '../../state/selectors.ts';
import { exitCodes } from '../../text/errors.ts';
import type { ActionsSource } from '../../ui/core/data-sources.ts';
import { noCosts } from '../../views/cost-summary.ts';
import { buildActionPreview, type ChangePreview } from '../actions/preview.ts';
import { joinPlainLines } from '../shared/dialogue.ts';
import { type CommandOutput, formatJson } from '../shared/print.ts';

interface PreviewedStep extends Pick<ChangePreview, 'command' | 'does'> {
  readonly action: 'snapshot' | RemovalRequest['kind'];
}

/** Describes what `replace` would do. The fields are listed in docs/json-fields.md. */
interface ReplacementPreview extends Pick<ChangePreview, 'verdict' | 'findings' | 'costs'> {
  readonly node: NodeLabel;
  readonly steps: readonly PreviewedStep[];
}

const snapshotPreviewStep: PreviewedStep = {
  action: 'snapshot',
  command: null,
  does: ['An etcd snapshot is saved in the state directory.'],
};

/** Runs the checks that precede the step's confirmation. The step is never confirmed, so it does not run. */
async function checkRemovalStep(actions: ActionsSource, request: RemovalRequest): Promise<ActionStep | undefined> {
  const refusal = actions.begin(request);
  if (refusal === null) await waitForActionPhase(actions, 'confirming', 'failed');
  const [step] = (actions.getState()?.plan ?? actions.plan(request)).steps;
  actions.close();
  return step && refusal !== null ? { ...step, blocked: [refusal] } : step;
}

async function buildReplacementPreview(
  engine: Engine,
  setup: ClusterSetup,
  node: NodeRecord,
  overrides: readonly string[],
): Promise<ReplacementPreview> {
  const actions = openActions(engine, setup, () => null);
  const toPreview = (request: RemovalRequest, step: ActionStep): ChangePreview =>
    buildActionPreview(request, step, setup.commandLines.formatPlanned, []);
  await engine.kubernetesNodes.read();
  const remains = findNodeRemains(engine.store.getState(), node, actions.plan);
  const history = { ...emptyReplacementHistory, acceptsUntestedTalos: acceptsUntestedTalos({ overrides }) };
  const next = nextReplacementStep(remains, history, Date.now(), selectAdvise(engine.store.getState()));
  const target = { name: nodeName(node), address: node.address };
  if (next.kind === 'join') return { verdict: 'nothing to do', node: target, steps: [], findings: [], costs: noCosts };
  const blockedBy = (reason: string): ReplacementPreview => ({
    verdict: 'blocked',
    node: target,
    steps: [],
    findings: [{ status: 'blocked', reason, remedy: null }],
    costs: noCosts,
  });
  if (next.kind === 'blocked') return blockedBy(next.message);
  if (next.kind === 'wait') return blockedBy(stillReadyMessage(target.name));
  const first = await checkRemovalStep(actions, next.request);
  const removals = listPendingRemovals(remains, emptyReplacementHistory);
  const steps = removals.flatMap((request, index): PreviewedStep[] => {
    const step = index === 0 ? first : actions.plan(request).steps[0];
    if (!step) return [];
    const { command, does } = toPreview(request, step);
    const own = { action: request.kind, command, does };
    return request.kind === 'remove member' ? [snapshotPreviewStep, own] : [own];
  });
  // Only the first step is checked, because the risks of a later step depend on the steps before it. Its losses do not.
  const { verdict, findings, costs } = first ? toPreview(next.request, first) : blockedBy('it cannot be planned');
  const report = getLastValue(engine.surveyStore.getState().cluster.kubernetes);
  const losses = removals
    .slice(1)
    .flatMap((later) => (later.kind === 'delete node' ? describePodLosses(report, later.name) : []));
  return {
    verdict,
    node: target,
    steps,
    findings: [...findings, ...losses.map((reason) => ({ status: 'warning', reason, remedy: null }) as const)],
    costs: { ...costs, risks: [...costs.risks, ...losses] },
  };
}

const titleByAction: Readonly<Record<PreviewedStep['action'], string>> = {
  snapshot: 'save an etcd snapshot',
  'remove member': 'remove the etcd member',
  'delete node': 'delete the Node object',
};

function replacementPreviewLines({ verdict, node, steps, findings }: ReplacementPreview): readonly string[] {
  const { name, address } = node;
  const findingLines = findings.map(({ status, reason }) => `${status}: ${reason}`);
  return [
    `replace ${name}${name === address ? '' : ` (${address})`}`,
    ...(verdict === 'nothing to do' ? [`Nothing is left of ${name} in etcd and Kubernetes.`] : []),
    ...steps.flatMap(({ action, command, does }, index) => [
      `${index + 1}. ${titleByAction[action]}`,
      ...does,
      // A Node object is deleted through the Kubernetes API, so the kubectl command is only an equivalent.
      ...(command === null ? [] : [`${action === 'delete node' ? 'same as' : 'command'}: ${command}`]),
    ]),
    ...findingLines,
  ];
}

/** Lists the steps and blockers for `replace --dry-run`. It changes nothing and does not wait for Kubernetes. */
export async function previewReplacement(
  engine: Engine,
  setup: ClusterSetup,
  node: NodeRecord,
  isJson: boolean,
  overrides: readonly string[] = [],
): Promise<CommandOutput> {
  const preview = await buildReplacementPreview(engine, setup, node, overrides);
  return {
    text: isJson ? formatJson({ action: 'replace', ...preview }) : joinPlainLines(replacementPreviewLines(preview)),
    exitCode: preview.verdict === 'blocked' ? exitCodes.notHealthy : exitCodes.healthy,
  };
}
