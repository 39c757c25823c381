import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadSignals } from '../../../source/state/run/signal-file.ts';
import { crash, inputAt } from '../../domain/comparison/signal-lab.ts';

it.each([
  [2, 1060, 'intel', 0],
  [2, 1061, 'intel', 1],
  [2, 1030, 'ryzen', 1],
  [3, 1030, 'intel', 1],
])(
  'from a file of version %i, a boot at %i s on %s is read %i times if the step of intel ended at 1000 s',
  (version, at, node, count) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-signals-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const saved = inputAt(2000, [crash([at], { kind: 'boot', signature: 'boot', subject: '', node }), crash([1030])]);
    writeFileSync(path.join(folder, 'run.signals'), JSON.stringify({ version, ...saved }));
    const kinds = loadSignals(path.join(folder, 'run.jsonl'))?.signals.map(({ kind }) => kind);
    expect(kinds).toEqual([...Array(count).fill('boot'), 'crash']);
  },
);
