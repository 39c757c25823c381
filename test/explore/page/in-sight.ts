import type { FactLabel } from '../../../source/domain/base/frame.ts';
import { listRecent, type Rules, type StoryRecord } from '../record.ts';
import { failIf } from '../verdicts.ts';
import { paintMs } from './follow.ts';
import { type Look, listItems, listLooks } from './looks.ts';

// The other rules hold that the page's data is true and complete. These hold that the screen shows it.

/** A line may wrap anywhere. */
const squeeze = (text: string): string => text.replace(/\s/g, '');

const isShown = ({ page }: Look, text: string): boolean => squeeze(page.lines.join('')).includes(squeeze(text));

const listSmallLooks = (record: StoryRecord): readonly Look[] =>
  listLooks(record).filter(({ page }) => record.story.isSmall && page.built?.isPainted);

/** Further names of an outage may be counted. */
const minNames = 3;

function* findHidden(record: StoryRecord, label: FactLabel, matters: (item: string, index: number) => boolean) {
  for (const look of listSmallLooks(record))
    for (const item of listItems(look, label).filter(matters))
      yield failIf(!isShown(look, item), look.at, `${label}: ${item}`);
}

export const inSightRules: Rules = {
  'an outage is in sight at 80×24': (record) =>
    findHidden(record, 'down', (item, index) => index < minNames && !item.startsWith('none of your apps')),

  'a risk to the quorum or to data is in sight at 80×24': (record) =>
    findHidden(record, 'risk', (item) => /etcd (stops|has)|quorum|data|replica|volume/.test(item)),

  *'the cause of a stop is in sight at 80×24'(record) {
    for (const look of listSmallLooks(record).filter((one) => listItems(one, 'cause').length > 0)) {
      // A stop may lead with the error itself, and explain it in its details.
      const [lead = ''] = [...look.data.facts, ...look.data.moreFacts]
        .filter(({ label }) => ['cause', 'error', 'log', 'blocked', 'also'].includes(label))
        .flatMap(({ items }) => items);
      // The answer says "intel is …" for "intel: is …".
      yield failIf(!isShown(look, lead) && !isShown(look, lead.replace(': ', ' ')), look.at, lead);
    }
  },

  *'the answer and the choices are in sight at 80×24'(record) {
    for (const look of listSmallLooks(record))
      for (const text of [look.data.answer.text, ...look.data.choices.map(({ goal }) => goal)])
        yield failIf(!isShown(look, text), look.at, text);
  },

  *'the screen ticks only the steps that are done'(record) {
    const looks = listLooks(record).filter((one) => one.data.steps.length > 0 && isShown(one, `▸ ${one.current}`));
    for (const { at, page } of looks) {
      // A node that goes down again takes a tick back, and the screen follows with its next paint.
      const steps = listRecent(record, at, paintMs / 1000).flatMap((one) => one.page.built?.data.steps ?? []);
      for (const [line, name] of page.lines.join('\n').matchAll(/ {3}✔ (move pods|install|reboot|start|verify)\b/g))
        yield failIf(!steps.some((one) => one.name === name && one.state === 'done'), at, line);
    }
  },

  *'no step is done while an earlier one runs'(record) {
    for (const { at, data } of listLooks(record)) {
      // The pods move beside the installation.
      const isMoving = data.steps.some(({ name, state }) => name === 'move pods' && state === 'running');
      const states = data.steps.filter(({ name }) => !isMoving || name !== 'install').map(({ state }) => state);
      if (states.includes('running'))
        yield failIf(states.lastIndexOf('done') > states.indexOf('running'), at, states.join(', '));
    }
  },
};
