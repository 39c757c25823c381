import { onTestFinished, vi } from 'vitest';
import type { ActionRequest, ActionState, ActionStepProgress } from '../../../source/domain/actions/types.ts';
import type { UpgradeChoices } from '../../../source/domain/preflight/plan.ts';
import { type ActionRunner, createActionRunner } from '../../../source/state/actions/actions.ts';
import { type ActionDependencies, defaultActionTimings } from '../../../source/state/actions/options.ts';
import type { AuditEntry } from '../../../source/state/audit.ts';
import { buildPlanInput } from '../../../source/state/preflight/plan-input.ts';
import { createSurveyReader } from '../../../source/state/preflight/survey.ts';
import { createSurveyStore, type SurveyStore } from '../../../source/state/preflight/survey-store.ts';
import { createAuditedRunner } from '../../../source/talosctl/audited-runner.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { CallResult, RunnerCall } from '../../../source/talosctl/runner.ts';
import { callText } from '../../helpers/fake-runner.ts';
import { type FeedLab, type FeedLabOptions, startLab } from '../../helpers/feed-lab.ts';
import { type LeaseApi, openGate } from '../../helpers/gate.ts';
import { noMoves } from '../../helpers/moves.ts';
import { releases } from '../../helpers/releases.ts';

const choices: UpgradeChoices = {
  target: { version: null, image: null },
  order: 'controlplanes-first',
  sequence: [],
  leftOut: [],
  canary: null,
  overrides: [],
  drainTimeout: 0,
};

const noReport = { nodes: [], evictable: {}, blocked: [] };

export interface ActionsLab extends FeedLab {
  readonly actions: ActionRunner;
  readonly lease: LeaseApi;
  readonly surveyStore: SurveyStore;
  /** The audit log: node, words of the command as one text, outcome. */
  readonly notes: (readonly [node: string | null, what: string, outcome: string])[];
  /** Commands through the engine of the actions that are no readings, as `callText` has them. */
  readonly changes: string[];
  readonly listNodes: ReturnType<typeof vi.fn<ActionDependencies['listNodes']>>;
  readonly deleteNode: ReturnType<typeof vi.fn<ActionDependencies['deleteNode']>>;
  readonly setOutOfService: ReturnType<typeof vi.fn<ActionDependencies['setOutOfService']>>;
  readonly probe: ReturnType<typeof vi.fn<ActionDependencies['probe']>>;
  readonly setCordon: ReturnType<typeof vi.fn<ActionDependencies['setCordon']>>;
  readonly readKubernetes: ReturnType<typeof vi.fn<ActionDependencies['readKubernetes']>>;
  readonly evictPods: ReturnType<typeof vi.fn<ActionDependencies['evictPods']>>;
  /** Takes the place of single answers; `answer` has the simulated talosctl give its own. */
  intercept: (call: RunnerCall, answer: () => Promise<CallResult>) => Promise<CallResult>;
  /** Keeps the audit log from being written. */
  noteProblem: Error | null;
  getBusyReason: (address: string) => string | null;
  /** The clock goes on until the step whose turn it is stands so; or the request is over. */
  until(state: ActionStepProgress['state'] | 'over', longestMs?: number): Promise<ActionState>;
  /** Begins, and answers every question with its word, until it is over. */
  complete(request: ActionRequest): Promise<ActionState>;
  request(): ActionState;
}

const isChange = ({ command }: RunnerCall): boolean =>
  (command[0] === 'service' && command.length > 1) ||
  (command[0] === 'etcd' && !['status', 'members'].includes(command[1] ?? ''));

/** The short commands on the practice cluster, on the test's clock: all was read once. */
export async function startActionsLab(given: FeedLabOptions = {}): Promise<ActionsLab> {
  const feedLab = startLab(given);
  await vi.advanceTimersByTimeAsync(5000);
  const note = (entry: Omit<AuditEntry, 'cluster'>): void => {
    if (lab.noteProblem) throw lab.noteProblem;
    lab.notes.push([entry.node, entry.what.join(' '), entry.outcome]);
  };
  const client = createTalosClient(
    createAuditedRunner(
      {
        ...feedLab.runner,
        run(call) {
          if (isChange(call)) lab.changes.push(callText(call));
          return lab.intercept(call, () => feedLab.runner.run(call));
        },
      },
      note,
    ),
  );
  const surveyStore = createSurveyStore([{ path: 'talosctl', minor: null }]);
  const survey = createSurveyReader({
    readApiServers: async () => [],
    survey: surveyStore,
    cluster: feedLab.store,
    client,
    channel: feedLab.feed,
    readProgramVersion: async () => ({ value: 'v1.13.3' }),
    readKubernetes: async () => noReport,
  });
  const listNodes = vi.fn<ActionDependencies['listNodes']>(async () => []);
  const deleteNode = vi.fn<ActionDependencies['deleteNode']>(async () => {});
  const setOutOfService = vi.fn<ActionDependencies['setOutOfService']>(async () => {});
  const probe = vi.fn<ActionDependencies['probe']>(async () => 'silent');
  const setCordon = vi.fn<ActionDependencies['setCordon']>(async () => {});
  const readKubernetes = vi.fn<ActionDependencies['readKubernetes']>(async () => noReport);
  const evictPods = vi.fn<ActionDependencies['evictPods']>(async () => []);
  const lease: LeaseApi = { holder: null };
  const actions = createActionRunner({
    changeGate: openGate(lease),
    cluster: feedLab.store,
    feed: feedLab.feed,
    client,
    survey,
    surveyStore,
    input: () => buildPlanInput(feedLab.state(), surveyStore.getState(), choices, releases, Date.now()),
    listNodes,
    setOutOfService,
    probe,
    deleteNode,
    setCordon,
    readKubernetes,
    evictPods,
    moves: noMoves,
    note,
    getBusyReason: (address) => lab.getBusyReason(address),
    limits: defaultActionTimings,
    now: Date.now,
  });

  const request = (): ActionState => {
    const state = actions.getState();
    if (!state) throw new Error('there is no request');
    return state;
  };
  const lab: ActionsLab = {
    ...feedLab,
    actions,
    lease,
    surveyStore,
    notes: [],
    changes: [],
    listNodes,
    setOutOfService,
    probe,
    deleteNode,
    setCordon,
    readKubernetes,
    evictPods,
    intercept: (_, answer) => answer(),
    noteProblem: null,
    getBusyReason: () => null,
    request,
    async until(wished, longestMs = 600_000) {
      const isThere = (): boolean => {
        const { at, progress, isOver } = request();
        return wished === 'over' ? isOver : progress[at]?.state === wished;
      };
      for (let passed = 0; !isThere(); passed += 100) {
        if (passed > longestMs) throw new Error(`never ${wished}: ${JSON.stringify(request().progress)}`);
        await vi.advanceTimersByTimeAsync(100);
      }
      return request();
    },
    async complete(wanted) {
      const reason = actions.begin(wanted);
      if (reason !== null) throw new Error(reason);
      for (const _ of request().plan.steps) {
        const asked = await lab.until('confirming');
        const word = asked.plan.steps[asked.at]?.word ?? '';
        if (!actions.confirm(asked.ticket, word)) throw new Error(`${word} does not confirm`);
        while (!request().isOver && request().at === asked.at) await vi.advanceTimersByTimeAsync(100);
      }
      return lab.until('over');
    },
  };
  onTestFinished(() => {
    actions.stop();
    survey.stop();
    feedLab.feed.stop();
  });
  return lab;
}

/** What talosctl answers at once. */
export function answered(parts: Partial<CallResult>): Promise<CallResult> {
  return Promise.resolve({ stdout: '', stderr: '', exitCode: 0, durationMs: 10, failure: null, ...parts });
}

export const wordsOf = ({ progress }: ActionState) => progress.map(({ state, text }) => [state, text]);
