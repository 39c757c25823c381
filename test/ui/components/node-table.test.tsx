import { afterEach, describe, expect, it } from 'vitest';
import { NodeTable } from '../../../source/ui/overview/node-table.tsx';
import { renderPart } from '../../helpers/frames.tsx';
import { expectFits } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeSources } from '../../helpers/sources.ts';
import { sizes, states } from '../../helpers/states.ts';

afterEach(unmountAllFrames);

describe('the node table', () => {
  it.each(Object.entries(states))('fits at every width: %s', async (_, state) => {
    for (const [columns] of sizes) {
      const size = { columns, rows: 10 };
      const table = (
        <NodeTable
          {...size}
          notice={{ lines: [], rows: 0 }}
          planned={[]}
          sources={fakeSources()}
          answer={[]}
          wanted={{ card: null }}
        />
      );
      const { lastFrame, picture } = await renderPart(table, state, size);
      expectFits(picture(), size);
      expect(lastFrame().split('\n')[1]).toMatch(/^ {3}\S.* {2}HEALTH/);
    }
  });
});
