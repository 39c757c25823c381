import { listChoices, type Moment, type Rules, type StoryRecord } from './record.ts';
import { versionsByStep } from './story-cluster.ts';
import { failIf } from './verdicts.ts';

// What must hold for any line of any page, and of the report.

const name = 'ryzen|intel|m1mac|worker-\\d+';

function* match({ moments, report }: StoryRecord, pattern: RegExp) {
  const last = moments.at(-1) as Moment;
  const pages = [
    ...moments.map((moment) => ({ moment, lines: moment.page.news })),
    { moment: last, lines: report?.split('\n') ?? [] },
  ];
  for (const { moment, lines } of pages)
    for (const line of moment.run ? lines : [])
      for (const [, ...said] of line.matchAll(pattern)) yield { moment, at: moment.at, line: line.trim(), said };
}

export const lineRules: Rules = {
  *'no page has a programming error in it'(record) {
    const pattern = /\bundefined\b|\bNaN\b|\bInfinity\b|\[object |\bnull\b|TypeError|RangeError|\s-\d+ (?:s|min)\b/g;
    // The kernel's own line ends with "null".
    for (const { at, line } of match(record, /^(?!.*Demotion targets).+/g))
      yield failIf(line.search(pattern) >= 0, at, line);
  },

  *'no part is larger than its whole'(record) {
    for (const { at, line, said } of match(record, /(?<![\d.])(\d+) of (\d+)\b(?!\.)/g))
      yield failIf(Number(said[0]) > Number(said[1]), at, line);
  },

  *'a name stands beside its own address, and its own command'(record) {
    const pattern = new RegExp(`\\b(${name})(?: +\\(?| \\| )((?:\\d+\\.){3}\\d+)`, 'g');
    for (const { at, line, said, moment } of match(record, pattern))
      yield failIf(moment.truth.nodes.find((one) => one.name === said[0])?.address !== said[1], at, line);
    for (const { at, line, said } of match(
      record,
      new RegExp(`\\b(${name}) (?:stays|is|may still be) cordoned[^.]*kubectl uncordon (${name})`, 'g'),
    ))
      yield failIf(said[0] !== said[1], at, line);
  },

  *'two versions stand in the order of the step, unless a node goes back'(record) {
    const { old, new: next } = versionsByStep[record.story.step];
    for (const { at, line, said, moment } of match(record, /(v1\.1\d\.\d+) (?:→|to) (v1\.1\d\.\d+)/g)) {
      const planned = record.story.task === 'downgrade' ? [next, old] : [old, next];
      const mayGoBack =
        record.story.task === 'upgrade and go back' ||
        listChoices(record, 0, at).some((one) => one === 'rollback' || one === 'go back');
      const isRight = said.join() === planned.join() || (mayGoBack && said.toReversed().join() === planned.join());
      if (moment.run?.plan.step) yield failIf(!isRight, at, line);
    }
  },

  *'a line about the position names the node that has it'(record) {
    const pattern = new RegExp(`^(?:node|step) (\\d+) of (\\d+): (?:checking )?(${name})`, 'g');
    for (const { at, line, said, moment } of match(record, pattern)) {
      const [position, total] = said.filter((one) => /^\d+$/.test(one)).map(Number);
      const nodes = moment.run?.plan.nodes ?? [];
      const isRight = said.includes(String(nodes[Number(position) - 1]?.name)) && nodes.length === total;
      if (moment.run?.phase !== 'ended') yield failIf(!isRight, at, line);
    }
  },
};
