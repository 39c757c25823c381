import { afterEach, expect, it } from 'vitest';
import type { DriftState } from '../../../source/domain/drift/drift-state.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { fakeDrift, folderRead } from '../../helpers/drift.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';

afterEach(unmountAllFrames);

it('converts the folder from the drift page after previewing what will move', async () => {
  const asked: string[] = [];
  const drift = fakeDrift({
    folder: folderRead,
    oldForm: { files: 2, byHand: 1 },
  } satisfies Partial<DriftState>);
  const conversion = {
    open: () => void asked.push('open'),
    close: () => void asked.push('close'),
    async find() {
      drift.notify({
        conversion: [
          { kind: 'heading', text: 'ryzen.yaml' },
          { kind: 'detail', text: '  moves  sysctls → SysctlConfig' },
        ],
      });
      return null;
    },
    async write() {
      asked.push('write');
      return 'written: ryzen.yaml';
    },
  };
  const app = await renderApp(clusterOf(homelabNodes), {
    ...{ columns: 80, rows: 24 },
    sources: { drift: drift.source, conversion },
  });
  await app.press('c');
  expect(app.lastFrame()).toContain('2 files in the pre-1.14 form: press D to convert them');
  await app.press('D');
  expect(app.lastFrame()).toContain(' moves  sysctls → SysctlConfig');
  expect(app.lastFrame()).toContain('Type convert to write the files');
  await app.press('yes');
  await app.press('\r');
  expect(asked).toEqual(['open']);
  await app.press('convert');
  await app.press('\r');
  expect(app.lastFrame()).toContain('written: ryzen.yaml');
  await app.press('q');
  expect(asked).toEqual(['open', 'write', 'close']);
});
