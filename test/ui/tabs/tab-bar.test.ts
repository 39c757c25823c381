import { describe, expect, it } from 'vitest';
import { displayWidth } from '../../../source/text/width.ts';
import { getTabKey, tabBarLine } from '../../../source/ui/tabs/tab-bar.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { tabNames } from '../../../source/views/tabs/tabs.ts';

const bar = (open: (typeof tabNames)[number], columns: number, name = 'ryzen'): string =>
  lineToText(tabBarLine(name, open, columns)).trimEnd();

describe('the bar of tabs', () => {
  it('shows all of them where there is room', () => {
    expect(bar('etcd', 200)).toBe(
      ' ryzen    1 overview  2 services  3 disks  4 processes  5 containers ▸6 etcd  7 network  8 config  9 files  0 images  diagnostics  resources  events  security',
    );
  });

  it('shows the open one and the next, and that there are more', () => {
    expect(bar('overview', 60)).toBe(' ryzen   ▸1 overview  2 services  3 disks  4 processes ›');
    expect(bar('files', 60)).toBe(' ryzen ‹  7 network  8 config ▸9 files  0 images ›');
    expect(bar('security', 60)).toBe(' ryzen ‹  diagnostics  resources  events ▸security');
  });

  it('stays in place while the next tab is in sight', () => {
    expect(bar('network', 120).replace('▸', ' ')).toBe(bar('overview', 120).replace('▸', ' '));
  });

  it('has the open one always, and is never wider than the screen', () => {
    for (const open of tabNames) {
      for (let columns = 30; columns < 220; columns++) {
        const text = bar(open, columns);
        expect(text).toContain('▸');
        expect(displayWidth(text)).toBeLessThanOrEqual(columns);
      }
    }
  });

  it('has a key for ten of them', () => {
    expect(
      tabNames
        .map(getTabKey)
        .filter((key) => key !== null)
        .join(''),
    ).toBe('1234567890');
  });
});
