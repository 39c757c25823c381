import { describe, expect, it } from 'vitest';
import { listAuthorityBlockers } from '../../../source/domain/apply/authorities.ts';
import { documentsOf } from '../../helpers/configurations.ts';

/** The certificates are named for their year. "2027b" has the key of "2027". */
const pem = (name: string): string => `-----BEGIN CERTIFICATE-----\n${name}\n-----END CERTIFICATE-----`;
const getYear = (text: string): string => /\d{4}/.exec(text)?.[0] ?? '';
const reader = { publicKeyOf: getYear, validFromOf: (text: string) => Number(getYear(text)) };

const toOldForm = ([issuing = '', ...accepted]: readonly string[]) => ({
  ca: { crt: btoa(pem(issuing)) },
  acceptedCAs: accepted.map((name) => ({ crt: btoa(pem(name)) })),
});

const toDocument = (kind: string, [issuing = '', ...accepted]: readonly string[]) => ({
  kind,
  issuingCA: { cert: pem(issuing) },
  acceptedCAs: accepted.map(pem),
});

const listReasons = (before: object, after: object, certificates = reader): readonly string[] =>
  listAuthorityBlockers(documentsOf(JSON.stringify(before)), documentsOf(JSON.stringify(after)), certificates).map(
    ({ reason }) => reason.replace(', which can cut it off from the cluster', ''),
  );

describe.each([
  ['Talos', (cas: string[]) => ({ machine: toOldForm(cas) })],
  ['Kubernetes', (cas: string[]) => ({ cluster: toOldForm(cas) })],
  ['Kubernetes', (cas: string[]) => toDocument('KubeAPIServerCAConfig', cas)],
  ['etcd', (cas: string[]) => toDocument('EtcdCAConfig', cas)],
])('the %s CA, with the issuing one first', (name, write) => {
  it.each([
    [['2027'], ['2020'], 'would get an older $ CA back'],
    [['2027', '2020'], ['2020', '2020'], 'would get an older $ CA back'],
    [['2027', '2020'], ['2020', '2027'], 'would get an older $ CA back'],
    [['2020', '2027'], ['2020'], 'would lose the new $ CA of an unfinished rotation'],
    [['2020'], ['2027', '2020'], 'would switch to another $ CA, which it does not trust yet'],
    [['2020', '2027'], ['2027'], 'would stop trusting the $ CA that it uses now'],
  ])('may not change from %j to %j', (before, after, reason) => {
    expect(listReasons(write(before), write(after))).toEqual([reason.replace('$', name)]);
  });

  it.each([
    [['2020'], ['2020']],
    [['2020'], ['2020b']],
    [['2020'], ['2020', '2027']],
    [
      ['2020', '2027'],
      ['2027', '2020'],
    ],
    [['2027', '2020'], ['2027']],
  ])('may change from %j to %j', (before, after) => {
    expect(listReasons(write(before), write(after))).toEqual([]);
  });

  it('may not be replaced if the dates are unknown', () => {
    const undated = { ...reader, validFromOf: () => Number.NaN };
    expect(listReasons(write(['2027']), write(['2020']), undated)).toHaveLength(1);
  });
});

it('lets a CA move to its own document, but not go back on the way', () => {
  const before = { cluster: { etcd: { ca: { crt: btoa(pem('2027')) } } } };
  expect(listReasons(before, toDocument('EtcdCAConfig', ['2027']))).toEqual([]);
  expect(listReasons(before, toDocument('EtcdCAConfig', ['2020']))).toEqual(['would get an older etcd CA back']);
});

it('keeps an old CA off a worker that only lists the CAs that it accepts', () => {
  const accept = (...names: string[]) => ({ kind: 'KubeAPIServerCAConfig', acceptedCAs: names.map(pem) });
  expect(listReasons(accept('2027'), accept('2027', '2020'))).toEqual(['would get an older Kubernetes CA back']);
  expect(listReasons(accept('2020'), accept('2020', '2027'))).toEqual([]);
  expect(listReasons(accept('2020', '2027'), accept('2027'))).toEqual([]);
});
