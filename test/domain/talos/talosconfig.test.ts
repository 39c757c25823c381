import { expect, it } from 'vitest';
import { formatConfigNewCommand } from '../../../source/domain/talos/talosconfig.ts';

it('builds the talosctl config new command for a role and a control plane', () => {
  expect(formatConfigNewCommand('os:reader', '10.0.0.2')).toBe(
    'talosctl -n 10.0.0.2 config new --roles os:reader --crt-ttl 8760h NEW-TALOSCONFIG',
  );
});
