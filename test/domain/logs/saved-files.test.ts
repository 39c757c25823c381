import { expect, it } from 'vitest';
import { splitTornLine } from '../../../source/domain/logs/saved-files.ts';

const first = '2027/01/04 10:00:00.000001 [talos] machined logger initialized';
const firstJson = '{"ts":1799056800000.5,"msg":"Kubelet version"}';

it.each([
  ['2027/01/04 07:00:00.166307 machined OK [/cosi.resource.State/List] (talos-role=os:', first],
  ['{"ts":1799046000000.5,"msg":"SyncLoop","pod":', firstJson],
])('separates the first line of a boot from the half line %s', (half, line) => {
  expect(splitTornLine(half + line)).toEqual([half, line]);
});

it('separates it from zero bytes', () => {
  expect(splitTornLine(`half\0\0\0${first}`)).toEqual(['half', first]);
});

it.each([first, firstJson, `${first}: last log "${first}"`, `{"level":"warn","cause":${firstJson}}`])(
  'leaves the whole line %s alone',
  (line) => {
    expect(splitTornLine(line)).toEqual([line]);
  },
);
