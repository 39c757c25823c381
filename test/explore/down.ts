import { isWell } from './cluster.ts';
import { listOutages } from './outages.ts';
import {
  findNamedApps,
  isAboutNow,
  isFreshAt,
  isNode,
  isQuestion,
  lagsS,
  listItems,
  listLooks,
  toBareName,
  wasTrue,
} from './page/looks.ts';
import type { Moment, Rules, StoryRecord } from './record.ts';
import { failIf } from './verdicts.ts';

// What the screen and `--plain` say is down, or will be.

interface Statement extends Moment {
  readonly items: readonly string[];
  /** A `step` is the one that a question asks about. A `choice` may be about other nodes. */
  readonly about: 'now' | 'step' | 'choice';
  /** `--plain` has printed it earlier, and nothing since. */
  readonly isStanding?: boolean;
}

const listOnScreen = (record: StoryRecord): readonly Statement[] =>
  listLooks(record).map((look) =>
    isQuestion(look)
      ? { ...look, about: 'step', items: [...listItems(look, 'down'), ...listItems(look, 'restarts')] }
      : { ...look, about: isAboutNow(look) ? 'now' : 'choice', items: listItems(look, 'down') },
  );

/** A question's lines end with its prompt. */
function getSubject(line: string, before: Statement['about']): Statement['about'] {
  if (/^(Do you want to .*\?$|With "all \d+")/.test(line)) return 'choice';
  if (/^(Upgrade|Downgrade|Roll|Reboot) .*\?( It will reboot\.)?( \(node \d+ of \d+\))?$/.test(line)) return 'step';
  return line.startsWith('Type ') ? 'now' : before;
}

/** An open question repeats its line below the prompt if more goes down. */
const getOwnSubject = (line: string, around: Statement['about']): Statement['about'] =>
  around === 'now' && line.includes('(down already)') ? 'step' : around;

/** `--plain` prints every change during a step, so its last line stands until the next. */
function* listPrinted({ moments, story }: StoryRecord): Iterable<Statement> {
  let about: Statement['about'] = 'now';
  let standing: readonly string[] = [];
  for (const moment of story.output === 'plain' ? moments.filter(({ run }) => run) : []) {
    for (const line of moment.page.news) {
      about = getSubject(line, about);
      const items = /^down: (.*)/.exec(line)?.[1]?.split(', ');
      const subject = getOwnSubject(line, about);
      if (items) yield { ...moment, about: subject, items };
      if (items && subject === 'now') standing = items;
    }
    const isInStep = moment.run?.phase === 'working' && !moment.page.question?.isOfChoice;
    if (isInStep) yield { ...moment, about: 'now', items: standing, isStanding: true };
  }
}

const wasDown = (record: StoryRecord, id: string, at: number): boolean =>
  listOutages(record, id).some(({ from, to }) => from <= at && to >= at - lagsS.apps * 1000);

function createRules(label: string, list: (record: StoryRecord) => Iterable<Statement>): Rules {
  const listFresh = (record: StoryRecord, lagS: number): readonly Statement[] =>
    [...list(record)].filter(({ about, at }) => about === 'now' && isFreshAt(record, at, lagS));
  return {
    *[`${label}: an application that is named has no ready pod`](record) {
      for (const { at, truth, items } of listFresh(record, lagsS.apps).filter((one) => !one.isStanding))
        for (const { id } of findNamedApps(truth, items)) {
          // Kubernetes calls the pods of a dead node ready for a while.
          const isStranded = wasTrue(record, at, lagsS.apps, ({ nodes }) =>
            nodes.some((node) => !isWell(node) && node.applications.includes(toBareName(id))),
          );
          yield failIf(!wasDown(record, id, at) && !isStranded, at, id);
        }
    },

    *[`${label}: an application without a ready pod is named, or that is called unknown`](record) {
      for (const { at, truth, items } of listFresh(record, lagsS.run))
        for (const id of truth.readyPods.keys()) {
          if (wasTrue(record, at, lagsS.run, ({ readyPods }) => readyPods.get(id) !== 0)) continue;
          const said = items.join(', ');
          yield failIf(!said.includes(toBareName(id)) && !said.includes('unknown'), at, `${id}; down: ${said}`);
        }
    },

    *[`${label}: a question names only applications of its node, and those that are down`](record) {
      for (const { at, truth, items, about, faults, run } of list(record))
        for (const { id } of about === 'step' && faults.length === 0 ? findNamedApps(truth, items) : []) {
          const hasIt = isNode(run?.plan.nodes[run.at]?.name, (node) => node.applications.includes(toBareName(id)));
          if (!wasDown(record, id, at)) yield failIf(!wasTrue(record, at, lagsS.run, hasIt), at, id);
        }
    },
  };
}

export const downRules: Rules = {
  ...createRules('down', listOnScreen),
  ...createRules('down in --plain', listPrinted),
};
