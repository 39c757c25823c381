import { expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';

it('--plain prints a summary, then each change once, with no escape sequences', async () => {
  const lab = openLab();
  const terminal = lab.view({ args: ['--plain'], columns: 200 });
  // The lab has no Kubernetes, and the summary waits only two seconds to learn that.
  await terminal.waitFor(
    /^homelab, 3 nodes, .*, healthy(?: nodes, Kubernetes not reached)?\nnotice: Talos v1\.13\.1 was withdrawn[\s\S]*^Changes follow/m,
  );
  lab.fault('node-down:m1mac');
  await terminal.waitFor(/^m1mac: unhealthy since \d\d:\d\d: .*no route to host, etcd member m1mac /m);
  lab.fault('disk-full:intel');
  await terminal.waitFor(/^intel: degraded since \d\d:\d\d: .*\/var/m);
  terminal.write('\x03');
  expect(await terminal.waitForExit()).toMatchObject({ exitCode: 130 });
  expect(terminal.text().match(/m1mac: unhealthy/g)).toHaveLength(1);
  expect(terminal.raw()).not.toContain('\x1b');
});
