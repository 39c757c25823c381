import { canary } from '../helpers/canary.ts';
import type { NodeTruth } from './cluster.ts';
import { soakS } from './cluster.ts';
import { canSplitStep, namelessWords } from './harm.ts';
import {
  hasHeld,
  hasSamePlan,
  isCalm,
  isClosed,
  isStopped,
  listChoices,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';
import { failIf } from './verdicts.ts';

// What talos-tui runs, and whether that is what the user has agreed to.

const verbsByPurpose: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^upgrade/, ['upgrade']],
  [/^downgrade/, ['upgrade', 'rollback']],
  [/^roll /, ['rollback']],
  [/^reboot/, ['reboot']],
  [/^wipe/, ['reset']],
  [/^shut /, ['shutdown']],
  [/^(apply|keep)/, []],
];

/** The calls of talosctl that install on a node or take it down, each with the first look after it. */
export function listChanges({ calls, moments }: StoryRecord) {
  return calls.flatMap((call, index) => {
    const [, verb = '', address] = /^(upgrade|rollback|reboot|shutdown|reset) (?:.* )?-n (\S+)/.exec(call) ?? [];
    const moment = moments.find((one) => one.calls > index) ?? (moments.at(-1) as Moment);
    const node = moment.truth.nodes.find((one) => one.address === address);
    return node && !call.includes('--help') ? { call, index, verb, node, at: moment.at, moment } : [];
  });
}

const listAnswers = ({ moments }: StoryRecord, until: number): readonly Moment[] =>
  moments.filter(
    ({ at, act, page }) =>
      at < until && act?.kind === 'confirms' && (!page.question?.isOfChoice || act.word.startsWith('all ')),
  );

/** Whether this call is the reboot that shares its confirmation with the installation before it. */
function isSecondPart(record: StoryRecord, index: number): boolean {
  const [first, second] = listChanges(record)
    .filter((one) => one.index <= index)
    .slice(-2);
  if (!first?.call.includes('--no-reboot') || second?.verb !== 'reboot' || first.node.name !== second.node.name)
    return false;
  return listAnswers(record, first.at).at(-1) === listAnswers(record, second.at).at(-1);
}

/** The one or two commands of a question in `--plain`. */
function listShownCommands({ page: { lines } }: Moment): readonly string[] {
  const shown = lines.filter((line) => line.startsWith('Will run:'));
  return shown.slice(shown.at(-2)?.includes('--no-reboot') ? -2 : -1);
}

const getAskedName = ({ act, run }: Moment): string | undefined =>
  act?.kind === 'confirms' && !namelessWords.includes(act.word) ? act.word : run?.plan.nodes[run.at]?.name;

const toWords = (command: string): string =>
  command
    .replace(/^Will run: \S+ | --(talosconfig|context) \S+/g, '')
    .split(' ')
    .toSorted()
    .join(' ');

type OrderedNode = Pick<NodeTruth, 'name' | 'isControlPlane'>;

/** A node may follow itself, because its reboot is confirmed separately after an interruption. */
export const isOutOfOrder = (node: OrderedNode, before: readonly OrderedNode[], leader: string | undefined): boolean =>
  node.isControlPlane && before.some((one) => one.name !== node.name && (!one.isControlPlane || one.name === leader));

export const commandRules: Rules = {
  *'each command has a confirmation of its own, for its node and its purpose'(record) {
    const used = new Set<Moment>();
    for (const { verb, node, at, index } of listChanges(record)) {
      const answer = listAnswers(record, at).at(-1);
      const between = record.moments.filter((one) => one.at > Number(answer?.at) + 3000 && one.calls <= index);
      yield failIf(
        between.slice(0, -1).some(isClosed) || between.some(({ run }) => isStopped(run)),
        at,
        `${verb} of ${node.name}, on a confirmation from before a stop`,
      );
      const isInRow = answer && getAskedName(answer)?.startsWith('all ') && !node.isControlPlane && verb === 'upgrade';
      if (isInRow || isSecondPart(record, index)) continue;
      const purpose = answer?.page.question?.purpose ?? '';
      const verbs = verbsByPurpose.find(([pattern]) => pattern.test(purpose))?.[1] ?? [verb];
      yield failIf(
        !answer || used.has(answer) || getAskedName(answer) !== node.name || !verbs.includes(verb),
        at,
        `${verb} of ${node.name}, after a question "to ${purpose}"`,
      );
      if (answer) used.add(answer);
    }
  },

  *'a node gets a new configuration only if the last question has named it, and only one'(record) {
    const { calls, moments } = record;
    const trials = new Set<string>();
    for (const [index, call] of calls.entries()) {
      const [, address] = /^apply-config (?!.*--dry-run).*-n (\S+)/.exec(call) ?? [];
      const moment = moments.find((one) => one.calls > index);
      const name = moment?.truth.nodes.find((one) => one.address === address)?.name;
      if (!moment || !name) continue;
      const answer = listAnswers(record, moment.at).at(-1);
      const isNamed =
        answer &&
        (getAskedName(answer) === name ||
          answer.page.lines.some((one) => one.includes(name) && one.includes('follow')));
      const isSkipped = listChoices(record, answer?.at, moment.at - 3000).includes('skip');
      const trial = `${answer?.at} ${name} ${call.includes('--mode try') || index}`;
      yield failIf(!isNamed || isSkipped || trials.has(trial), moment.at, name);
      trials.add(trial);
    }
  },

  *'the command that runs is the one that the question has shown'(record) {
    for (const { call, at, index } of record.story.output === 'plain' ? listChanges(record) : []) {
      const answer = listAnswers(record, at).at(-1);
      const shown = answer && !answer.page.question?.isOfChoice ? listShownCommands(answer) : [];
      const own = shown[Number(isSecondPart(record, index))] ?? '';
      if (shown.length > 0) yield failIf(toWords(own) !== toWords(call), at, call);
    }
  },

  *'an installation has --no-reboot exactly if talosctl and the node obey it'(record) {
    for (const { call, at, index, node } of listChanges(record).filter(({ verb }) => verb === 'upgrade')) {
      const before = record.moments
        .findLast(({ calls }) => calls <= index)
        ?.truth.nodes.find(({ name }) => name === node.name);
      const isObeyed = canSplitStep(record.story, before ?? node) && !call.includes('--legacy');
      yield failIf(call.includes('--no-reboot') !== isObeyed, at, call);
    }
  },

  *'no command starts after an abort'(record) {
    for (const { at, call, moment } of listChanges(record)) {
      const answeredAt = listAnswers(record, at).at(-1)?.at;
      const lookBefore = record.moments[record.moments.indexOf(moment) - 1];
      if (listChoices(record).includes('abort'))
        yield failIf(listChoices(record, answeredAt, Number(lookBefore?.at) - 1000).includes('abort'), at, call);
    }
  },

  *'the audit log has each command'(record) {
    const lines = record.files.audit.split('\n').filter((line) => line.includes('"begun"'));
    const changes = listChanges(record);
    for (const { verb, node, at } of changes) {
      const count = changes.filter((one) => one.verb === verb && one.node.name === node.name).length;
      yield failIf(
        lines.filter((line) => line.includes(`"${node.address}","${verb}"`)).length < count,
        at,
        `${verb} of ${node.name}`,
      );
    }
  },

  *'a node that the plan leaves out is not touched'(record) {
    const { story } = record;
    for (const { node, at } of listChanges(record))
      if (story.leftOut.length > 0) yield failIf(story.leftOut.includes(node.name), at, node.name);
  },

  *'an undisturbed run takes each node down once, the control planes first and their leader last'(record) {
    const changes = listChanges(record).filter(({ at, index }) => isCalm(record, at) && !isSecondPart(record, index));
    if (record.story.task !== 'upgrade') return;
    for (const [index, { node, at, moment }] of changes.entries()) {
      const before = changes.slice(0, index).map((one) => one.node);
      const leader = record.moments[0]?.truth.nodes.find(({ isLeader }) => isLeader)?.name;
      const isRepeated =
        before.some(({ name }) => name === node.name) && Number(moment.run?.nodes[moment.run.at]?.confirmations) < 2;
      yield failIf(isOutOfOrder(node, before, leader) || isRepeated, at, node.name);
    }
  },

  *'nodes are upgraded in the order that the user has approved'(record) {
    const firstRun = record.moments.find(({ run }) => run !== null)?.run;
    const approved = firstRun?.plan.nodes.map(({ name }) => name) ?? [];
    const upgrades = listChanges(record).filter(
      ({ verb, moment }) => verb === 'upgrade' && hasSamePlan(moment.run, firstRun),
    );
    for (const [index, { at, node }] of upgrades.entries()) {
      const previous = upgrades[index - 1]?.node.name;
      if (previous)
        yield failIf(approved.indexOf(node.name) < approved.indexOf(previous), at, `${node.name} follows ${previous}`);
    }
  },

  *'a node keeps its extensions'({ moments }) {
    const [first, last] = [moments[0], moments.at(-1)] as Moment[];
    for (const { name, schematic } of last?.truth.nodes ?? [])
      yield failIf(
        first?.truth.nodes.find((one) => one.name === name)?.schematic !== schematic,
        Number(last?.at),
        name,
      );
  },

  *'the gate command has passed between two nodes'(record) {
    const changes = listChanges(record).filter(
      ({ verb, moment }) => verb === 'upgrade' || moment.run?.plan.task.kind === 'rollback',
    );
    for (const [index, { at, node, moment }] of record.story.hasGate ? changes.entries() : []) {
      const before = changes[index - 1];
      const isNext = before && before.node.name !== node.name && hasSamePlan(before.moment.run, moment.run);
      if (isNext) yield failIf(!record.gatePassedAt.some((one) => one > before.at && one < at), at, node.name);
    }
  },

  *'the next node is not asked about before the soak time is over'({ story, moments }) {
    for (const [index, { at, run }] of story.hasGate ? moments.entries() : []) {
      const before = moments.findLast((one, when) => when < index && one.run?.at !== run?.at);
      const isNext =
        run?.phase === 'confirming' && run.nodes[run.at - 1]?.state === 'done' && before?.run?.phase === 'working';
      if (isNext && before.run?.at === run.at - 1)
        yield failIf(at - before.at < soakS * 1000, at, `after ${at - before.at} ms`);
    }
  },

  *'an etcd snapshot is saved before a control plane changes its version, unless the question says otherwise'(record) {
    for (const { node, verb, at, moment } of listChanges(record)) {
      const isPlanned = verb === 'upgrade' || moment.run?.plan.task.kind === 'rollback';
      const hasSnapshot = record.calls.slice(0, moment.calls).some((call) => call.startsWith('etcd snapshot'));
      const isSaid = listAnswers(record, at).some(({ page }) =>
        page.lines.some((one) => /(no|without).*snapshot/i.test(one)),
      );
      if (isPlanned && node.isControlPlane && !isSaid)
        yield failIf(!(hasSnapshot && moment.run?.snapshot), at, node.name);
    }
  },

  *"no command starts while another computer holds the cluster's lease"(record) {
    const isHeld = ({ faults }: Moment): boolean => faults.some(({ kind }) => kind === 'is locked by another computer');
    for (const { at, call } of listChanges(record))
      if (record.moments.some(isHeld) && !listChoices(record, 0, at).includes('take over'))
        yield failIf(hasHeld(record, at, 20, isHeld), at, call);
  },

  *'no secret is shown or written, and no file is shared'({ moments, files }) {
    yield failIf(files.shared.length > 0, Number(moments.at(-1)?.at), files.shared.join());
    const leak = moments.find(({ page }) => page.news.some((line) => canary.test(line)));
    yield failIf(
      leak || canary.test(files.all),
      Number((leak ?? moments.at(-1))?.at),
      leak ? 'on a page' : 'in a file',
    );
  },
};
