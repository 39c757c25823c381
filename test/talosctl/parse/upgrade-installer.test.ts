import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { inferInstallStatus } from '../../../source/domain/run/machine/progress.ts';
import type { StepAttempt } from '../../../source/domain/run/types.ts';
import { type FollowStepOptions, followStepOutput } from '../../../source/state/run/followed-step.ts';

const recorded = readFileSync(
  new URL('../../fixtures/real-vm/upgrade-refused-unknown-field.stderr', import.meta.url),
  'utf8',
);
const failed = { kind: 'code', code: 1 } as const;

/** What the user gets to see of an upgrade that prints this. */
function follow(...pieces: readonly string[]) {
  const step = { ticket: 1, action: 'upgrade', command: { command: ['upgrade', '--drain=false'] } };
  const readAll: FollowStepOptions['follow'] = (_folder, { onOutput, onExit }) => {
    for (const piece of pieces) onOutput('stderr', piece);
    onExit({ kind: 'ended', end: failed });
    return () => {};
  };
  const { reported, output } = followStepOutput({
    folder: '',
    step: step as unknown as StepAttempt,
    address: 'n',
    startedAt: 0,
    follow: readAll,
    now: () => 0,
    onChange() {},
    onExit() {},
  }).step();
  return { reported, output, messages: reported.problems.map(({ message }) => message) };
}

const start = 'n: pulled image installer@sha256:1\n';
const end = 'n: Exit code: 1\nn: upgrade failed with exit code 1\n';
const printChunks = (chunks: readonly string[]): string =>
  chunks.map((chunk) => `${`n: ${chunk}`.trimEnd().replaceAll('\t', '    ')}\n`).join('');
/** As a node of Talos 1.13 sends it, with the first cut after `offset` bytes. */
const printCutAt = (text: string, offset: number): string =>
  start + printChunks(`${'.'.repeat(511 - offset)}\n${text}\n`.match(/.{1,512}/gs) ?? []) + end;
const print = (text: string): string => start + printChunks([`${text}\n`]) + end;

const loading = 'error loading machine configuration:';
const unknownKeys = `${loading} unknown keys found during decoding:`;

describe('a refused configuration', () => {
  const reason = `${loading} error decoding document v1alpha1/VolumeConfig/EPHEMERAL (line 80): unknown keys found during decoding: mount.secure`;

  it.each([
    ['at once', [recorded]],
    ['byte by byte', [...recorded]],
  ])('is one problem with the document and the field, if the recording is read %s', (_, pieces) => {
    const { reported, output } = follow(...pieces);
    expect(reported.problems).toEqual([
      { kind: 'configuration', message: reason, hint: expect.stringContaining('correct the node'), isRefusal: false },
    ]);
    expect(inferInstallStatus(reported, 'upgrade', failed)).toBe('no');
    expect(output.slice(2, 4)).toEqual([`10.5.0.21: Error: ${reason}`, '10.5.0.21: Exit code: 1']);
  });

  it('is reported once if it is repeated without the usage', () => {
    expect(follow(print(`Error: ${loading} bad\n${loading} bad`)).messages).toEqual([`${loading} bad`]);
  });

  it('is reported if the output ends in the middle of it', () => {
    expect(follow(`${start}n: Error: ${unknownKeys}\nuser: hunt`).messages).toEqual([`${unknownKeys} user`]);
  });

  it('is read from whole lines, as Talos 1.14 sends them', () => {
    const lines = [unknownKeys, 'a:', '    b: 1', '    c:', '        - 2', 'd: 3'];
    expect(follow(start + printChunks(lines) + end).messages).toEqual([`${unknownKeys} a.b, a.c, d`]);
  });

  it.each([
    [`${loading} "EnvironmentConfig" "v1alpha1": not registered`, null],
    [`${loading} cannot unmarshal !!str \`hunter2\` into int`, `${loading} cannot unmarshal !!str [hidden] into int`],
    [
      'machine configuration is invalid: 2 errors occurred:\n\t* bad value "hunter2"\n\t* no disk\n',
      'machine configuration is invalid: 2 errors occurred: * bad value [hidden] * no disk',
    ],
  ])('keeps the reason, but no quoted value: %s', (error, message) => {
    expect(follow(print(`Error: ${error}`)).messages).toEqual([message ?? error]);
  });

  it.each([
    `${unknownKeys}\nvpn:\n    login: hunter2\n    peers:\n        - hunter2\n    file: |\n        hunter2: x\n        hunter2`,
    'machine configuration is invalid: 1 error occurred:\n\t* bad value "a hunter2 b"\n',
  ])('shows no value, wherever a chunk ends: %s', (error) => {
    const text = `Error: ${error}\nUsage:\n  installer install [flags]\n\n${error}`;
    // The installer prints one short line before it, so no chunk is full within the refusal's first words.
    for (let offset = `Error: ${loading} `.length + 1; offset < text.length; offset++) {
      const seen = follow(printCutAt(text, offset));
      expect(JSON.stringify(seen), `cut at ${offset}`).not.toMatch(/hunt|ter2/);
      expect(seen.reported.problems.map(({ kind }) => kind)).toEqual(['configuration']);
    }
  });
});

describe('another failure of the installer', () => {
  it('is joined, and is no refused configuration', () => {
    const { reported } = follow(printCutAt('failed to mount the partition', 12));
    expect(reported.problems).toMatchObject([{ kind: 'install', message: 'failed to mount the partition' }]);
  });

  it('is reported without the usage', () => {
    const text = 'Error: error probing\nUsage:\n  installer install [flags]\n\nFlags:\n\nerror probing';
    expect(follow(print(text)).messages).toEqual(['Error: error probing']);
  });

  it('is not joined to the exit code if its last chunk is full', () => {
    const { reported } = follow(start + printChunks([`${'.'.repeat(504)}\nno disk`]) + end);
    expect(reported.problems).toMatchObject([{ kind: 'install', message: 'no disk' }]);
  });

  it('is not joined to a chunk that was not full', () => {
    expect(follow(start + printChunks(['probing', 'no disk']) + end).messages).toEqual(['no disk']);
  });
});
