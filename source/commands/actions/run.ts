import { type NodeRecord, nodeName } from '../../domain/node.ts';
import { findPermissionBlocker, type GuardedCommand } from '../../domain/roles.ts';
import { startEngine, whenWhole } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { plainText } from '../shared/dialogue.ts';
import { openDialogue } from '../shared/open-dialogue.ts';
import { openPrint, warn, withCluster } from '../shared/print.ts';
import { option } from '../shared/question.ts';
import { namedNodes, readDeadlineMs, whileAnswered } from '../shared/read-cluster.ts';
import { usage } from '../usage.ts';
import { changeByAction } from './action.ts';
import { type ChangeRequest, purposes, type RequestedChange } from './command.ts';
import {
  type ActionJob,
  type ActionTarget,
  type Preview,
  type Prompter,
  previewJson,
  previewLines,
} from './preview.ts';
import { changeByRun } from './reboot.ts';

/** Creates a prompter for scripts, which prints lines and never asks anything. */
export function openScriptPrompter(shutdown: Shutdown): Prompter {
  const print = openPrint(shutdown);
  let printedAt = Date.now();
  return {
    async say(lines) {
      if (lines.length === 0) return;
      printedAt = Date.now();
      await print(plainText(lines));
    },
    printedAt: () => printedAt,
    setStatusLines: () => {},
    confirm: async () => {},
    request: async () => null,
  };
}

export function openTerminalPrompter(shutdown: Shutdown): Prompter {
  const dialogue = openDialogue(shutdown);
  // The dialogue must stop after the exit notice is printed, whose clean-up is registered later.
  shutdown.onCleanUp('processes', dialogue.stop);
  let questions = 0;
  return {
    say: dialogue.say,
    printedAt: dialogue.printedAt,
    setStatusLines: dialogue.setStatusLines,
    async confirm(name, purpose) {
      questions += 1;
      await dialogue.ask({
        key: `confirm ${questions}`,
        text: [],
        typed: { word: name, prompt: `Type ${name} to ${purpose}, or press Ctrl+C` },
        options: [],
        other: null,
      });
    },
    async request(wanted, without) {
      questions += 1;
      const options = [option(without)];
      const answer = await dialogue.ask({
        key: `request ${questions}`,
        text: [],
        typed: null,
        options,
        other: wanted,
      });
      return answer.kind === 'other' ? answer.text : null;
    },
  };
}

const guarded: Readonly<Record<RequestedChange['kind'], GuardedCommand>> = {
  reboot: 'reboot',
  restart: 'service',
  cordon: 'cordon',
  drain: 'drain',
  uncordon: 'uncordon',
};

/** Returns the name that confirms a change, or the address if another node has the same name. */
function getConfirmationName(node: NodeRecord, { nodes }: ClusterState): string {
  const name = nodeName(node);
  const isOnly = selectNodes(nodes).filter((one) => nodeName(one) === name).length === 1;
  return isOnly ? name : node.address;
}

/** @throws AppError `configuration` if the node does not exist, or if `--yes` names a different node */
function resolveTarget({ node, yes }: ChangeRequest, state: ClusterState): ActionTarget {
  const [record] = whileAnswered(state, () => namedNodes([node], state));
  if (!record) throw usage(`no node ${JSON.stringify(sanitizeLine(node))}`);
  const name = getConfirmationName(record, state);
  if (yes !== null && yes !== name) {
    const typed = JSON.stringify(sanitizeLine(yes));
    throw usage(`--yes ${typed} does not confirm ${name}`, `to confirm it: --yes ${name}`);
  }
  return { name, address: record.address };
}

const getExitCode = ({ verdict }: Preview): number => {
  if (verdict === 'reading') return exitCodes.nothingRead;
  return verdict === 'blocked' ? exitCodes.notHealthy : exitCodes.healthy;
};

async function changeNode(
  program: ProgramOptions,
  request: ChangeRequest,
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<number> {
  const { change, yes, dryRun } = request;
  const { readOnly, roles } = setup.settings;
  const refusal = findPermissionBlocker({ readOnly, roles }, guarded[change.kind]);
  if (refusal !== null && !dryRun) {
    warn(`nothing was changed: ${refusal}`);
    return exitCodes.notHealthy;
  }
  const engine = startEngine({ ...setup, keepUpdated: true });
  shutdown.onCleanUp('processes', engine.stop);
  if (process.stderr.isTTY) warn('reading the cluster');
  await whenWhole(engine, readDeadlineMs);
  const target = resolveTarget(request, engine.store.getState());
  const prompter = yes === null && !dryRun ? openTerminalPrompter(shutdown) : openScriptPrompter(shutdown);

  async function agree(preview: Preview): Promise<number | null> {
    if (program.json) await openPrint(shutdown)(previewJson(change, target, preview));
    else await prompter.say(previewLines(change, target, preview));
    if (dryRun || preview.verdict !== 'ready') return getExitCode(preview);
    await prompter.confirm(target.name, purposes[change.kind]);
    return null;
  }

  let isOver = false;
  let exitNoticeLines = (): readonly string[] => ['left: nothing was changed'];
  shutdown.onCleanUp('screen', async () => {
    if (isOver) return;
    const words = exitNoticeLines();
    // The empty line is needed because Ctrl+C leaves "^C" on the current line.
    await prompter.say(['', ...(setup.faults === null ? words : ['the practice cluster is discarded on exit'])]);
  });
  const onLeave = (words: () => readonly string[]): void => {
    exitNoticeLines = words;
  };
  const job: ActionJob = { target, engine, setup, prompter, setExitNotice: onLeave, confirmPreview: agree };
  const exitCode = await (change.kind === 'reboot' ? changeByRun(job, change) : changeByAction(job, change));
  isOver = true;
  return exitCode;
}

/**
 * Changes one node and waits until the change has taken effect.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runChange(program: ProgramOptions, request: ChangeRequest, shutdown: Shutdown): Promise<void> {
  await withCluster(program, shutdown, (setup) => changeNode(program, request, setup, shutdown));
}
