import { describe, expect, it } from 'vitest';
import { displayWidth } from '../../../source/text/width.ts';
import { getTabKey, tabBarLine } from '../../../source/ui/tabs/tab-bar.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { tabNames } from '../../../source/views/tabs/tabs.ts';

const bar = (open: (typeof tabNames)[number], columns: number, name = 'ryzen'): string =>
  lineToText(tabBarLine(name, open, columns)).trimEnd();

describe('the tab bar', () => {
  it('shows all tabs if there is room', () => {
    expect(bar('etcd', 200)).toBe(
      ' ryzen    1 overview  2 services  3 disks  4 processes  5 containers ▸6 etcd  7 network  8 config  9 files  0 images  diagnostics  resources  events  security',
    );
  });

  it('shows the active and next tab when narrow, with arrows for hidden ones', () => {
    expect(bar('overview', 60)).toBe(' ryzen   ▸1 overview  2 services  3 disks  4 processes ›');
    expect(bar('files', 60)).toBe(' ryzen ‹  7 network  8 config ▸9 files  0 images ›');
    expect(bar('security', 60)).toBe(' ryzen ‹  diagnostics  resources  events ▸security');
  });

  it('does not scroll while the next tab is visible', () => {
    expect(bar('network', 120).replace('▸', ' ')).toBe(bar('overview', 120).replace('▸', ' '));
  });

  it('always shows the active tab, and never exceeds the screen width', () => {
    for (const open of tabNames) {
      for (let columns = 30; columns < 220; columns++) {
        const text = bar(open, columns);
        expect(text).toContain('▸');
        expect(displayWidth(text)).toBeLessThanOrEqual(columns);
      }
    }
  });

  it('assigns number keys to ten tabs', () => {
    expect(
      tabNames
        .map(getTabKey)
        .filter((key) => key !== null)
        .join(''),
    ).toBe('1234567890');
  });
});
