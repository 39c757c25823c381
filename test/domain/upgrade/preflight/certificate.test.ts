import { expect, it } from 'vitest';
import { readAt } from '../../../helpers/nodes.ts';
import { makeDraft, makeInput, planOf, said, workerNode } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const minute = 60_000;
const day = 24 * 60 * minute;

const at = (certificateNotAfter: number | null, targets = 3) => {
  const input = makeInput({ certificateNotAfter });
  const draft = { ...makeDraft(input), nodes: Array.from({ length: targets }, () => planOf(workerNode)) };
  return runUpgradeCheck('certificate', input, draft);
};

it('passes with 30 or more days left, and shows the expiry date', () => {
  expect(at(readAt + 30 * day)).toMatchObject({
    status: 'passed',
    summary: 'the client certificate is valid until 2026-12-23 05:00 UTC',
  });
});

it('warns below 30 days, with the command that renews it', () => {
  const input = makeInput({ certificateNotAfter: readAt + 12 * day });
  const check = runUpgradeCheck('certificate', input, makeDraft(input));
  expect(said(check)).toEqual(['warning', 'warning: the talosconfig’s certificate expires in 12 days']);
  expect(check.findings[0]?.remedy).toBe(
    'renew the certificate before it expires: talosctl config new --roles os:admin --crt-ttl 8760h NEW-TALOSCONFIG -n 192.168.1.101',
  );
});

it('blocks with less than 15 minutes left per node, or less than an hour overall', () => {
  expect(said(at(readAt + 59 * minute, 1))).toEqual([
    'blocked',
    'blocked: the client certificate expires on 2026-11-23 05:59 UTC, too soon to upgrade 1 node',
  ]);
  expect(at(readAt + 60 * minute, 1).status).toBe('warning');
  expect(at(readAt + 149 * minute, 10).status).toBe('blocked');
  expect(at(readAt + 150 * minute, 10).status).toBe('warning');
});

it('blocks if the certificate has expired, and suggests talos-tui talosconfig', () => {
  const check = at(readAt);
  expect(said(check)).toEqual(['blocked', 'blocked: the talosconfig’s certificate has expired']);
  expect(check.findings[0]?.remedy).toContain('talos-tui talosconfig');
});

it('warns if the expiry date is unknown', () => {
  expect(said(at(null))).toEqual(['warning', 'warning: could not check when the client certificate expires']);
});

it('requires more remaining validity for a longer drain timeout', () => {
  const input = makeInput({ certificateNotAfter: readAt + 100 * minute });
  const draft = makeDraft(input);
  const within = (drainTimeout: number) =>
    runUpgradeCheck('certificate', { ...input, choices: { ...input.choices, drainTimeout } }, draft).status;
  expect(within(300)).toBe('warning');
  expect(within(3600)).toBe('blocked');
});
