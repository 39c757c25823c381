import { Box } from 'ink';
import { Profiler, type ReactElement } from 'react';
import { afterEach, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { createLogStore } from '../../../source/state/logs/log-tail.ts';
import { StoresProvider } from '../../../source/ui/core/stores.tsx';
import { createViewStore } from '../../../source/ui/core/view-state.ts';
import { LogPane } from '../../../source/ui/logs/log-pane.tsx';
import { createLogReader } from '../../../source/ui/logs/reader.ts';
import { NodeTable } from '../../../source/ui/overview/node-table.tsx';
import { ServicesPane } from '../../../source/ui/overview/services-pane.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { appendLines } from '../../helpers/log-lines.ts';
import { readAt } from '../../helpers/nodes.ts';
import { renderFrame, unmountAllFrames } from '../../helpers/render.tsx';
import { fakeSources } from '../../helpers/sources.ts';

afterEach(unmountAllFrames);

it('new log lines re-render only the log, not the table or the services', async () => {
  const drawn: string[] = [];
  const watched = (id: string, element: ReactElement): ReactElement => (
    <Profiler id={id} onRender={(name) => drawn.push(name)}>
      {element}
    </Profiler>
  );
  const state = clusterOf(homelabNodes);
  const cluster = createStore(() => state);
  const log = createLogStore();
  const archive = createLogArchive(100_000);
  const reader = createLogReader({
    nodeName: String,
    archive,
    now: () => 0,
    later: () => () => {},
    onObserved: () => {},
  });
  const frame = await renderFrame(
    <StoresProvider cluster={cluster} log={log} reader={reader} view={createViewStore()}>
      <Box flexDirection="column">
        {watched(
          'table',
          <NodeTable
            columns={80}
            rows={5}
            notice={{ lines: [], rows: 0 }}
            planned={[]}
            sources={fakeSources()}
            answer={[]}
            wanted={{ card: null }}
          />,
        )}
        {watched('services', <ServicesPane columns={80} rows={8} />)}
        {watched('log', <LogPane columns={80} rows={5} focused={false} />)}
      </Box>
    </StoresProvider>,
    { columns: 80, rows: 24 },
  );
  drawn.length = 0;
  const source = createServiceLogSource('192.168.1.101', 'kubelet');
  appendLines(archive, source, ['W1123 04:00:00.000000    2089 kubelet.go:1] a new line']);
  log.setState({ version: archive.version, sources: [{ source, status: 'following', error: null }] });
  await frame.waitFor('a new line');
  expect(drawn).toEqual(['log']);
  drawn.length = 0;
  cluster.setState({ ...state, clock: readAt + 3_600_000 });
  await frame.press('');
  expect(new Set(drawn)).toContain('services');
});
