import { expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';
import { quit, whenHealthy } from '../../helpers/live-view.ts';

it('the disks tab reports a full disk, and leads to its usage and the image list', async () => {
  const lab = openLab({ faults: ['disk-full:ryzen'] });
  const terminal = lab.view({ columns: 150, rows: 40 });
  await whenHealthy(terminal);
  terminal.write('\r');
  await terminal.waitFor('▸1 overview');
  terminal.write('3');
  await terminal.waitFor('✖ /var is full: 100 % used, 310 MB of 998 GB free');
  await terminal.waitFor(/└─ nvme0n1p4 +998 GB +✖ 100 % ■+ +xfs +EPHEMERAL +\/var/);
  terminal.write('\r');
  await terminal.waitFor('▸9 files');
  await terminal.waitFor(/lib\/ .* GB/);
  terminal.write('0');
  await terminal.waitFor('3 images of Kubernetes, 162 MB');
  terminal.write('n');
  await terminal.waitFor(/images of Talos.*\n.*\n ▸ \S+etcd:/);
  expect(lab.talosctl.calls().filter((call) => call.includes(' disks'))).toHaveLength(1);
  terminal.write('q');
  await terminal.waitFor(/▸ ryzen/);
  await quit(terminal);
});
