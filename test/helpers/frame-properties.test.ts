import { describe, expect, it } from 'vitest';
import { columnsOutOfLine, lostWithMoreRoom } from './frame-properties.ts';

describe('columns', () => {
  const table = (...rows: readonly string[]) => ['   NODE      SERVICES  K8S', ...rows].join('\n');

  it('are in line with their titles on the left or on the right, also beside wide characters', () => {
    const rows = [' ▸ 节点一号       4/4  Ready', '     more of it', '   e\u0301toile       14/14  –', '   Links · 1'];
    expect(columnsOutOfLine(table(...rows))).toEqual([]);
  });

  it('are out of line where one cell is moved', () => {
    expect(columnsOutOfLine(table('   ryzen          4/4  Ready', '   intel           4/4  Ready'))).toEqual([
      'SERVICES',
      'K8S',
    ]);
  });
});

describe('what is whole on a small terminal', () => {
  const small = ' ryzen  kubelet failed\n a long path: /var/lib/\n   kubelet\n─ services ─────\n   apid  running  1 d';

  it('may be wrapped elsewhere, and be cut beside another pane', () => {
    const large = ' ryzen  kubelet failed\n a long path: /var/lib/kubelet\n─ services ──┬─ log ──\n   apid  ru… │';
    expect(lostWithMoreRoom(small, large)).toEqual([]);
  });

  it('is lost where it is cut without need', () => {
    expect(lostWithMoreRoom(small, small.replace('failed', 'fai…'))).toEqual(['failed']);
  });
});
