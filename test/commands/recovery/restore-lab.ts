import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { formatLogCommandHint } from '../../../source/commands/actions/action.ts';
import { restoreWithPlainOutput } from '../../../source/commands/recovery/guided-restore.ts';
import { runRestoreDryRun } from '../../../source/commands/recovery/restore.ts';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import type { MessageLine } from '../../../source/domain/base/lines.ts';
import { openActions } from '../../../source/program/actions/actions.ts';
import type { ClusterSetup } from '../../../source/program/cluster-setup.ts';
import type { Engine } from '../../../source/program/engine.ts';
import { openSnapshot } from '../../../source/program/recovery/snapshots.ts';
import type { Scenario } from '../../../source/simulator/practice/practice.ts';
import { openAuditLog } from '../../../source/state/audit.ts';
import { createSurveyReader } from '../../../source/state/preflight/survey.ts';
import { createSurveyStore } from '../../../source/state/preflight/survey-store.ts';
import { createAuditedRunner } from '../../../source/talosctl/audited-runner.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { commandLinesFor } from '../../helpers/advice.ts';
import { type FeedLab, type FeedLabOptions, standardPoll, startLab } from '../../helpers/feed-lab.ts';
import { finishFileWork } from '../../helpers/finish-file-work.ts';
import { type LeaseApi, openGate } from '../../helpers/gate.ts';

const hour = 3_600_000;
/** How far the clock goes before files are read and written, in ms. */
const stepMs = 1000;

/** The dialogue reads all that it needs itself. */
const rarely = { ...standardPoll, machineStatus: hour, services: hour, kubernetes: hour, etcd: hour };

/** One talos-tui that restores etcd. */
export interface Session {
  /** All that it has printed, and what was asked. */
  readonly said: string[];
  /** The exit code; null while it runs, or if it was killed. */
  exitCode: number | null;
  isKilled: boolean;
  /** Between two lines, in ms. */
  longestSilenceMs: number;
}

export interface RestoreLab extends FeedLab {
  readonly folder: string;
  /** Saves what etcd has now. @returns the file */
  save(): Promise<string>;
  /**
   * Restores a snapshot. The user confirms everything, and wants what `wants` types.
   *
   * @param killedAfter - so many lines and questions
   * @param meanwhile - is told each of them
   */
  restore(
    file: string,
    how?: {
      readonly killedAfter?: number;
      readonly killedAt?: RegExp;
      readonly wants?: string | null;
      readonly meanwhile?: (words: string) => void;
    },
  ): Promise<Session>;
  /** What `--dry-run --json` prints below `restore`. */
  preview(typed: string): Promise<unknown>;
  /** The changes of talosctl so far, e.g. "reset 192.168.1.101". */
  changes(): readonly string[];
}

/** The practice cluster and `talos-tui etcd restore` in simulated time. */
export async function openRestoreLab(
  scenario: Partial<Scenario> = {},
  intercept?: FeedLabOptions['intercept'],
  lease: LeaseApi = { holder: null, isDown: true },
): Promise<RestoreLab> {
  vi.useFakeTimers({ now: Date.UTC(2026, 11, 21, 3) });
  const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-restore-'));
  const nodes = scenario.nodes?.map(({ address }) => address);
  const feedLab = startLab({
    scenario,
    poll: rarely,
    writesFiles: true,
    ...(nodes && { nodes }),
    ...(intercept && { intercept }),
  });
  const { runner, store, feed } = feedLab;
  const stops: (() => Promise<void>)[] = [];
  const setup = {
    stateFolder: folder,
    settings: { context: 'homelab', talosctlPath: 'talosctl', upgrade: { drainTimeout: 60 } },
    transport: { identity: {} },
    commandLines: {
      ...commandLinesFor({ talosconfig: 'talosconfig', context: 'homelab' }),
      formatStep: formatUnboundStep,
    },
  } as unknown as ClusterSetup;

  async function pass(isOver: () => boolean, what: string): Promise<void> {
    for (let past = 0; !isOver(); past += stepMs) {
      if (past > 4 * 3_600_000) throw new Error(`never ${what}`);
      await vi.advanceTimersByTimeAsync(stepMs);
      await finishFileWork();
    }
  }

  function openEngine() {
    const first: (() => Promise<void>)[] = [];
    const audit = openAuditLog(folder);
    const run: typeof runner.run = (call) => intercept?.(call, () => runner.run(call)) ?? runner.run(call);
    const client = createTalosClient(
      createAuditedRunner({ ...runner, run }, (call) => audit.note({ cluster: 'homelab', ...call })),
    );
    const surveyStore = createSurveyStore([{ path: 'talosctl', minor: null }]);
    const survey = createSurveyReader({
      readApiServers: async () => [],
      survey: surveyStore,
      cluster: store,
      client,
      channel: feed,
      readProgramVersion: async () => ({ value: 'v1.13.3' }),
      readKubernetes: async () => ({ nodes: [], evictable: {}, blocked: [] }),
    });
    const beforeStop: Engine['beforeStop'] = (run) => void first.push(run);
    const engine = {
      store,
      feed,
      client,
      audit,
      survey,
      surveyStore,
      beforeStop,
      changeGate: openGate(lease),
      kubernetesCalls: {},
    } as unknown as Engine;
    const stop = async (): Promise<void> => {
      survey.stop();
      await Promise.all(first.map((run) => run()));
    };
    stops.push(stop);
    return { engine, stop };
  }

  onTestFinished(async () => {
    const stopped = Promise.all(stops.map((stop) => stop()));
    feed.stop();
    await runner.stop();
    await vi.advanceTimersByTimeAsync(10_000);
    await stopped;
    vi.useRealTimers();
    rmSync(folder, { recursive: true, force: true });
  });
  await vi.advanceTimersByTimeAsync(5000);

  return {
    ...feedLab,
    folder,
    changes: () =>
      runner.calls
        .flatMap(({ text }) => {
          const [, what, node] = /^(reset|bootstrap|service \S+ restart) .*-n (\S+)/.exec(text) ?? [];
          return what === undefined ? [] : [`${what} ${node}`];
        })
        // It is tried again while the machine is starting.
        .filter((change, at, all) => change !== all[at - 1]),
    async preview(typed) {
      let text: string | null = null;
      void runRestoreDryRun(openEngine().engine, setup, { typed, ageIdentity: null }, [], true).then((output) => {
        text = output.text;
      });
      await pass(() => text !== null, 'previewed');
      return JSON.parse(text ?? '').restore;
    },
    async save() {
      const file = path.join(folder, 'backup.db');
      await runner.supervise(['etcd', 'snapshot', file, '-n', '192.168.1.101'], null, () => {});
      return file;
    },
    async restore(
      typed,
      { killedAfter = Number.POSITIVE_INFINITY, killedAt, wants = null, meanwhile = () => {} } = {},
    ) {
      const session: Session = { said: [], exitCode: null, isKilled: false, longestSilenceMs: 0 };
      const { engine, stop } = openEngine();
      const ending = new AbortController();
      engine.beforeStop(async () => ending.abort());
      let saidAt = Date.now();
      async function tell(words: string): Promise<void> {
        if (session.isKilled) return new Promise<never>(() => {});
        session.longestSilenceMs = Math.max(session.longestSilenceMs, Date.now() - saidAt);
        saidAt = Date.now();
        session.said.push(words);
        meanwhile(words);
        if (session.said.length < killedAfter && !killedAt?.test(words)) return;
        session.isKilled = true;
        void stop();
        return new Promise<never>(() => {});
      }
      const prompter = {
        print: (lines: readonly MessageLine[]) =>
          tell(lines.map((line) => (typeof line === 'string' ? line : `command: ${line.command}`)).join('\n')),
        printedAt: () => saidAt,
        setStatusLines: () => {},
        confirm: (name: string, purpose: string) => tell(`Type ${name} to ${purpose}`),
        async request(wanted: string, without: string) {
          await tell(`Type 1 to ${without}, or ${wanted}`);
          return wants;
        },
      };
      const snapshot = await openSnapshot(engine, setup, { typed, ageIdentity: null }, ending.signal);
      if ('problem' in snapshot) throw new Error(snapshot.problem);
      const actions = openActions(
        engine,
        setup,
        () => null,
        (service, node) => formatLogCommandHint(service, node, formatUnboundStep),
      );
      const job = { engine, setup, prompter, actions, warnings: [], left: 'it stays', conclude: () => {} };
      void restoreWithPlainOutput(job, snapshot, ending.signal).then((code) => {
        session.exitCode = code;
      });
      await pass(() => session.exitCode !== null || session.isKilled, `over: ${session.said.slice(-5).join('\n')}`);
      if (!session.isKilled) await stop();
      return session;
    },
  };
}
