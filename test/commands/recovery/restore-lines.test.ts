import { expect, it } from 'vitest';
import { restoreLines } from '../../../source/commands/recovery/restore.ts';
import { homelabNode } from '../../helpers/nodes.ts';

it('a file that was copied from a disk is restored without its checksum', () => {
  const step = { kind: 'recover', plane: homelabNode('ryzen'), silent: [] } as const;
  const linesOf = (isCopy: boolean) =>
    restoreLines(step, { file: 'db', isCopy }, (_, ...command) => command.join(' '));
  expect(linesOf(true)).toContainEqual({ command: 'bootstrap --recover-from=db --recover-skip-hash-check' });
  expect(linesOf(false)).toContainEqual({ command: 'bootstrap --recover-from=db' });
});
