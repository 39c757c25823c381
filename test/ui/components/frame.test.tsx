import { stripVTControlCharacters } from 'node:util';
import { render } from 'ink-testing-library';
import { describe, expect, it } from 'vitest';
import { AnswerRow, ChoiceList, FactList, Section } from '../../../source/ui/components/frame.tsx';
import { ShortTable } from '../../../source/ui/components/short-table.tsx';

function draw(element: Parameters<typeof render>[0]) {
  const { lastFrame, unmount } = render(element);
  const frame = stripVTControlCharacters(lastFrame() ?? '');
  unmount();
  return frame.split('\n').map((row) => row.trimEnd());
}

describe('the frame', () => {
  it('drops the aside before it wraps the answer', () => {
    const answer = { mood: 'failure', text: 'intel is not responding.', aside: '05:13' } as const;
    expect(draw(<AnswerRow answer={answer} columns={35} />)).toEqual([' ✖ intel is not responding.  05:13']);
    expect(draw(<AnswerRow answer={answer} columns={34} />)).toEqual([' ✖ intel is not responding.']);
  });

  const down = {
    label: 'down',
    mood: 'warning',
    items: ['postgres', 'jellyfin', 'valkey', 'web'],
    isList: true,
  } as const;
  const risk = { label: 'risk', mood: 'warning', items: ['etcd stops if one more node fails'], keep: 1 } as const;

  it('counts the names that do not fit, and never cuts a fact that must be kept', () => {
    expect(draw(<FactList facts={[down, risk]} columns={40} rows={3} />)).toEqual([
      '   down        postgres, jellyfin, +2',
      '   risk        etcd stops if one more',
      '               node fails',
    ]);
  });

  it('shows more names in more rows', () => {
    expect(draw(<FactList facts={[down, risk]} columns={40} rows={4} />)[1]).toBe('               valkey, web');
  });

  it('shows a choice as key, goal and cost', () => {
    const choices = [{ key: 'Z', goal: 'go back', cost: 'intel reboots', isRecommended: true }];
    expect(
      draw(
        <Section title="what now" hint="d 2 more" columns={54}>
          <ChoiceList choices={choices} columns={54} />
        </Section>,
      ),
    ).toEqual([`─ what now ${'─'.repeat(32)} d 2 more ─`, ' Z go back                intel reboots   recommended']);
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
