import { describe, expect, it } from 'vitest';
import { columnsOutOfLine, lostWithMoreRoom } from './frame-properties.ts';

describe('columnsOutOfLine', () => {
  const table = (...rows: readonly string[]) => ['   NODE      SERVICES  K8S', ...rows].join('\n');

  it('accepts left- and right-aligned columns, even with wide characters', () => {
    const rows = [' ▸ 节点一号       4/4  Ready', '     more of it', '   e\u0301toile       14/14  –', '   Links · 1'];
    expect(columnsOutOfLine(table(...rows))).toEqual([]);
  });

  it('reports the columns misaligned by a shifted cell', () => {
    expect(columnsOutOfLine(table('   ryzen          4/4  Ready', '   intel           4/4  Ready'))).toEqual([
      'SERVICES',
      'K8S',
    ]);
  });
});

describe('lostWithMoreRoom', () => {
  const small = ' ryzen  kubelet failed\n a long path: /var/lib/\n   kubelet\n─ services ─────\n   apid  running  1 d';

  it('accepts text that wraps differently, or is truncated beside another pane', () => {
    const large = ' ryzen  kubelet failed\n a long path: /var/lib/kubelet\n─ services ──╮╭─ log ──\n   apid  ru… │';
    expect(lostWithMoreRoom(small, large)).toEqual([]);
  });

  it('reports a word that is truncated only on the larger terminal', () => {
    expect(lostWithMoreRoom(small, small.replace('failed', 'fai…'))).toEqual(['failed']);
  });
});
