import { expect, it } from 'vitest';
import { buildReportText } from '../../../source/commands/views/output.ts';
import type { DetailLine } from '../../../source/views/sheet.ts';
import type { CommandReport } from '../../../source/views/view.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { readAt } from '../../helpers/nodes.ts';

const next: DetailLine = { label: 'what to do', text: `check ${'every cable and '.repeat(5)}its switch` };
const lines: DetailLine = {
  label: 'read',
  text: Array.from({ length: 14 }, (_, at) => `  line ${at}`).join('\n'),
  kind: 'value',
};

const report: CommandReport = {
  head: () => ['2 findings'],
  sections: () => [
    {
      key: 'findings',
      columns: [],
      isList: true,
      rows: [
        { key: 'a', cells: ['✖ ryzen', 'its link is down'], details: () => [next] },
        { key: 'b', cells: ['▲ etcd has no quorum'], depth: 1, details: () => [lines] },
        { key: 'c', cells: ['– intel is cordoned'] },
      ],
    },
  ],
  foot: () => ['nothing else'],
  json: () => ({}),
  exitCode: () => 1,
};

it('prints each row with its details, then the closing notes', () => {
  const cluster = clusterOf(homelabNodes);
  const { text, exitCode } = buildReportText(report, { cluster, viewState: null, nodes: [], now: readAt });
  expect(exitCode).toBe(1);
  expect(text).toMatchInlineSnapshot(`
    "2 findings

    ✖ ryzen  its link is down
      what to do  check every cable and every cable and every cable and every
                  cable and every cable and its switch
      ▲ etcd has no quorum
        read    line 0
                line 1
                line 2
                line 3
                line 4
                line 5
                line 6
                line 7
                line 8
                line 9
                line 10
                line 11
              … 2 more lines

    – intel is cordoned

    nothing else
    "
  `);
});
