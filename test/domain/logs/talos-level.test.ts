import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { levelLetters } from '../../../source/domain/logs/level.ts';
import { parseLogLine } from '../../../source/domain/logs/line.ts';

it('only the problems of a recorded boot are warnings or errors', () => {
  const log = gunzipSync(readFileSync(new URL('../../fixtures/real-vm/boot-dmesg.txt.gz', import.meta.url)));
  const lines = String(log)
    .split('\n')
    .map((line) => parseLogLine(line, 0));
  const problems = lines.flatMap(({ level, message }) =>
    level < 3 ? [] : `${levelLetters[level]} ${message.slice(0, 60)}`,
  );
  expect([...new Set(problems)]).toMatchInlineSnapshot(`
    [
      "W [talos] service[containerd](Running): Health check failed: r",
      "E [talos] controller failed",
      "W [talos] service[cri](Running): Health check failed: rpc erro",
      "W [talos] etcd is waiting to join the cluster, if this node is",
      "W [talos] [10.77.0.12]",
      "W [talos] service[kubelet](Waiting): Error running Containerd(",
      "W [talos] retrying error: timeout",
      "W [talos] service[etcd](Running): Health check failed: etcdser",
      "W [talos] service[kubelet](Running): Health check failed: Get ",
    ]
  `);
});

it.each([
  ['user: warning', '[talos] service[cri](Running): Health check successful', 'I'],
  ['user: warning', '[talos] service[cri](Running): Health check failed: rpc error', 'W'],
  ['user: warning', '[talos] service[etcd](Failed): Failed to run pre stage', 'E'],
  ['user: warning', '[talos] task memorySizeCheck (1/1): WARNING: memory size is less than recommended', 'W'],
  ['user: warning', '[talos] volume status {"phase": "waiting -> failed"}', 'W'],
  ['user: warning', '[talos] OOM controller triggered', 'W'],
  ['user: warning', 'starting another program', 'W'],
  ['user:     err', '[talos] setting hostname', 'E'],
  ['kern: warning', '[talos] setting hostname', 'W'],
])('%s: %s has the level %s', (head, message, letter) => {
  expect(levelLetters[parseLogLine(`${head}: [2026-12-28T23:25:28Z]: ${message}`, 0).level]).toBe(letter);
});
