import { expect, it } from 'vitest';
import { makeDraft, makeInput, said } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const check = (rest: Parameters<typeof makeInput>[0]) => {
  const input = makeInput(rest);
  return said(runUpgradeCheck('access', input, makeDraft(input)));
};

it.each([
  { roles: ['os:admin'], readOnly: false, expected: ['passed'] },
  { roles: ['os:reader', 'os:admin'], readOnly: false, expected: ['passed'] },
  {
    roles: ['os:operator'],
    readOnly: false,
    expected: ['blocked', 'blocked: the talosconfig has os:operator, but an upgrade needs os:admin'],
  },
  {
    roles: [],
    readOnly: false,
    expected: ['blocked', 'blocked: the talosconfig has no role, but an upgrade needs os:admin'],
  },
  {
    roles: null,
    readOnly: false,
    expected: ['warning', 'warning: could not check whether the talosconfig has the role os:admin'],
  },
  {
    roles: ['os:admin'],
    readOnly: true,
    expected: ['warning', 'warning: this session is read-only: it can plan but not change anything'],
  },
  {
    roles: ['os:reader'],
    readOnly: true,
    expected: [
      'blocked',
      'warning: this session is read-only: it can plan but not change anything',
      'blocked: the talosconfig has os:reader, but an upgrade needs os:admin',
    ],
  },
])('checks upgrade permission for roles $roles with read-only $readOnly', ({ roles, readOnly, expected }) => {
  expect(check({ roles, readOnly })).toEqual(expected);
});
