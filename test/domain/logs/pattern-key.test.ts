import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { getPatternKey, splitVariableParts } from '../../../source/domain/logs/pattern-key.ts';

describe('getPatternKey', () => {
  it.each([
    ['dial tcp 10.0.0.1:6443: connect: connection refused', 'dial tcp <*>: connect: connection refused'],
    ['dial tcp [fd00::beef]:6443: i/o timeout', 'dial tcp <*>: i/o timeout'],
    ['took 179.8µs at 2026-12-26T21:25:00.032Z', 'took <*> at <*>'],
    ['expired Mon Jan 5 10:00:00 2026', 'expired <*>'],
    ['eth0: address aa:bb:cc:0d:ee:ff', '<*>: address <*>'],
    ['node "ryzen" not found', 'node <*> not found'],
    ['evicting kube-system/kube-proxy-zhxst', 'evicting <*>'],
    ['open /etc/hosts: permission denied', 'open <*>: permission denied'],
    ['lookup example.com: no such host', 'lookup <*>: no such host'],
    ['x509: certificate has expired', 'x509: certificate has expired'],
    ['usb 1-3: read failed, error -110', 'usb <*>: read failed, error -110'],
    ['process 137: exit status 137', 'process <*>: exit status 137'],
    ['sync failed: "timeout"', 'sync failed: "timeout"'],
    ['pod="web" reason="evicted"', 'pod=<*> reason="evicted"'],
  ])('masks only the variable parts of %s', (message, key) => {
    expect(getPatternKey(message)).toBe(key);
  });

  it('loses no text when it splits a message', async () => {
    await fc.assert(fc.property(fc.string(), (text) => splitVariableParts(text).join('') === text));
  });
});
