import { expect, it } from 'vitest';
import { formatConfigNewCommand } from '../../source/domain/talosconfig.ts';

it('a new talosconfig comes from a control plane while the certificate is valid', () => {
  expect(formatConfigNewCommand('os:reader', '10.0.0.2')).toBe(
    'talosctl -n 10.0.0.2 config new --roles os:reader --crt-ttl 8760h NEW-TALOSCONFIG',
  );
});
