import { expect, it } from 'vitest';
import { AppError } from '../../source/text/errors.ts';
import { explainError, explainErrorMessage } from '../../source/text/file-text.ts';

const ofSystem = (code: string, message = code): Error => Object.assign(new Error(message), { code });

it.each([
  [ofSystem('EACCES'), 'permission denied'],
  [ofSystem('ENOSPC'), 'the disk is full'],
  [ofSystem('ENOENT'), 'no such file or directory'],
  [
    Object.assign(ofSystem('ENOENT'), { syscall: 'mkdir' }),
    'it is on a read-only disk, or behind a broken symbolic link',
  ],
  [ofSystem('ENODEV', "ENODEV: no such device, open '/dev/a,b'"), 'no such device'],
  [new AppError('other', 'it was changed'), 'it was changed'],
  ['?', 'unknown reason'],
])('explains %s as: %s', (error, words) => {
  expect(explainError(error)).toBe(words);
});

it.each([
  ['spawn make ENOENT', 'make: no such file or directory'],
  ['spawn EACCES', 'permission denied'],
  ['ENOSPC: no space left on device, write', 'the disk is full'],
  ['the supervisor exited with 1', 'the supervisor exited with 1'],
])('explains another process’s error message “%s” as: %s', (words, shown) => {
  expect(explainErrorMessage(words)).toBe(shown);
});
