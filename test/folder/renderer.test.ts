import { describe, expect, it } from 'vitest';
import { type PatchFile, refusedPatchError } from '../../source/folder/patches.ts';
import { getRendererError } from '../../source/folder/renderer.ts';
import { parseErrorReport } from '../../source/talosctl/failures.ts';

const errorOf = (stderr: string) => getRendererError({ stdout: '', stderr, exitCode: 1, durationMs: 1, failure: null });

const wrongType = 'yaml: construct errors:\n  line 5: cannot construct !!str `hunter2` into []string\n';

describe('the error of a program', () => {
  it.each([
    [wrongType, 'yaml: construct errors: line 5: cannot construct !!str … into []string'],
    ['errors:\n  line 1: a\n  line 2: b\n  line 3: c\n  line 4: d\n', 'errors: line 1: a; line 2: b; line 3: c'],
    ['2 errors occurred:\n\t* no disk\n\t* no name\n\nusage: …\n* flags', 'no disk; no name'],
    ['WARNING: an old flag\nno such file\n', 'no such file'],
    ['warning: all there is\n', 'warning: all there is'],
    ['Traceback (most recent call last):\n  File "a.py"\nKeyError: zone\n', 'KeyError: zone'],
    ['no such file\n* a consequence\n', 'no such file'],
  ])('keeps the cause of %j', (stderr, reason) => {
    expect(errorOf(stderr)).toBe(reason);
  });

  it.each([
    'cannot read this:\n  motto: hunter2\n',
    'unknown keys found during decoding:\nmachine:\n  motto: hunter2\n',
    'errors:\n  line 5: cannot construct !!str `hunter2\nb...` into bool\n',
    'errors:\n  line 5: cannot construct !!str `a`hunter2` into bool\n',
  ])('quotes no value of %j', (stderr) => {
    expect(errorOf(stderr)).not.toContain('hunter');
  });

  it('keeps the cause and its line if a node refuses a configuration', () => {
    expect(parseErrorReport(`rpc error: code = InvalidArgument desc = ${wrongType}`).unnamed).toMatchObject([
      { message: 'yaml: construct errors: line 5: cannot construct !!str `[hidden]` into []string' },
    ]);
  });
});

it.each([
  ['error decoding document (line 1): yaml: construct errors: line 5: cannot construct', 5],
  ['error decoding document (line 3): not registered', 3],
])('a patch that is refused with "%s" is at fault in line %d', (message, line) => {
  const patch = { file: 'a.yaml', documents: [] } as unknown as PatchFile;
  expect(refusedPatchError(patch, message, null).line).toBe(line);
});
