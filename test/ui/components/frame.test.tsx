import { stripVTControlCharacters } from 'node:util';
import { render } from 'ink-testing-library';
import { describe, expect, it } from 'vitest';
import { LineList } from '../../../source/ui/components/lines.tsx';
import { FramedPane } from '../../../source/ui/components/pane.tsx';
import { ShortTable } from '../../../source/ui/components/short-table.tsx';
import { answerLines, factLines, keyChoiceLines, sectionLine } from '../../../source/ui/text/frame-lines.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';

function draw(element: Parameters<typeof render>[0]) {
  const { lastFrame, unmount } = render(element);
  const frame = stripVTControlCharacters(lastFrame() ?? '');
  unmount();
  return frame.split('\n').map((row) => row.trimEnd());
}

describe('the frame', () => {
  it('drops the aside before it wraps the answer', () => {
    const answer = { mood: 'failure', text: 'intel is not responding.', aside: '05:13' } as const;
    expect(answerLines(answer, 35).map(lineToText)).toEqual([' ✖ intel is not responding.  05:13']);
    expect(answerLines(answer, 34).map(lineToText)).toEqual([' ✖ intel is not responding.']);
  });

  const down = {
    label: 'down',
    mood: 'warning',
    items: ['postgres', 'jellyfin', 'valkey', 'web'],
    isList: true,
  } as const;
  const risk = { label: 'risk', mood: 'warning', items: ['etcd stops if one more node fails'], keep: 1 } as const;

  it('counts the names that do not fit, and never cuts a fact that must be kept', () => {
    expect(factLines([down, risk], 40, 3).map(lineToText)).toEqual([
      '   down        postgres, jellyfin, +2',
      '   risk        etcd stops if one more',
      '               node fails',
    ]);
  });

  it('shows more names in more rows', () => {
    expect(factLines([down, risk], 40, 4).map(lineToText)[1]).toBe('               valkey, web');
  });

  it('shows a choice as key, goal and cost', () => {
    const choices = [{ key: 'Z', goal: 'go back', cost: 'intel reboots', isRecommended: true }];
    const pane = (
      <FramedPane title={sectionLine('intel')} columns={56} rows={4}>
        <LineList lines={[sectionLine('what now', 'd 2 more'), ...keyChoiceLines(choices, 54)]} />
      </FramedPane>
    );
    expect(draw(pane).slice(1, 3)).toEqual([
      `├─ what now ${'─'.repeat(32)} d 2 more ─┤`,
      '│ Z go back                intel reboots   recommended │',
    ]);
  });

  it('keeps the indentation of the cells of a table', () => {
    const rows = [
      ['▸ intel', { text: 'next', tone: 'bold' }],
      ['  ryzen', ''],
    ] as const;
    expect(draw(<ShortTable headings={['  NODE', 'STATE']} rows={rows} columns={40} />)).toEqual([
      '   NODE   STATE',
      ' ▸ intel  next',
      '   ryzen',
    ]);
  });
});
