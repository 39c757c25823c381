import { expect, it, onTestFinished, vi } from 'vitest';
import { serveWatch } from '../../../source/simulator/kubernetes/kubernetes-watch.ts';

it.each(['/api/v1/pods', '/api/v1/nodes'])('sends a change of %s without waiting for the watch to end', (path) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const types: string[] = [];
  const response = {
    on: () => response,
    writeHead: () => response,
    flushHeaders() {},
    write: (line: string) => types.push(JSON.parse(line).type),
    end: vi.fn(),
  };
  const start = Date.now();
  const url = new URL(`http://127.0.0.1${path}?resourceVersion=${start}&timeoutSeconds=600`);
  serveWatch(response as never, url, (at) => [{ metadata: { name: 'intel' }, isReady: at > start }]);
  expect(types).toEqual(['BOOKMARK']);
  vi.advanceTimersToNextTimer();
  expect(types).toEqual(['BOOKMARK', 'MODIFIED', 'BOOKMARK']);
  expect(response.end).not.toHaveBeenCalled();
});
