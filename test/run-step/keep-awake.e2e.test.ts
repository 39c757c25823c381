import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { keepAwake } from '../../source/run-step/keep-awake.ts';
import { startStep } from '../../source/run-step/start-step.ts';
import { openStepLab } from '../helpers/step-lab.ts';

/** Makes stand-ins the only programs in PATH. */
function installInhibitors({ help = '', body = '/bin/cat', names = ['caffeinate', 'systemd-inhibit'] } = {}) {
  const folder = mkdtempSync(path.join(tmpdir(), 'keep-awake-'));
  const log = path.join(folder, 'log');
  writeFileSync(log, '');
  const script = `#!/bin/sh
[ "$1" = --help ] && { echo "usage ${help}"; exit; }
echo "$*" >>"${log}"
${body}
echo ended >>"${log}"`;
  for (const name of names) writeFileSync(path.join(folder, name), script, { mode: 0o700 });
  vi.stubEnv('PATH', folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true, maxRetries: 3 });
  });
  return (pattern: RegExp) => vi.waitFor(() => expect(readFileSync(log, 'utf8')).toMatch(pattern), 30_000);
}

async function beginStep(shouldKeepAwake: boolean) {
  const lab = openStepLab();
  onTestFinished(lab.remove);
  await startStep(lab.folder, { ...lab.command, shouldKeepAwake });
  return lab;
}

it.each([
  ['darwin', '', /^-i -s cat\n$/],
  ['linux', '', /^--what=sleep .* cat\n$/],
  ['linux', '--no-ask-password', /^--no-ask-password --what=sleep .* cat\n$/],
] as const)('holds an inhibitor on %s %s until it is released', async (platform, help, pattern) => {
  const untilLogged = installInhibitors({ help });
  const release = keepAwake(platform);
  await untilLogged(pattern);
  release();
  await untilLogged(/ended/);
});

it('blocks idleness instead if it may not block sleep, as over SSH', async () => {
  const untilLogged = installInhibitors({ body: '[ "$1" = --what=sleep ] && exit 1; /bin/cat' });
  const release = keepAwake('linux');
  await untilLogged(/^--what=sleep .*\n--what=idle .* cat\n$/);
  release();
  await untilLogged(/ended/);
});

it.each(['talosctl ends', 'it is killed'])("ends the supervisor's inhibitor when %s", async (how) => {
  const untilLogged = installInhibitors();
  const lab = await beginStep(true);
  await untilLogged(/cat\n$/);
  if (how === 'talosctl ends') lab.letGo();
  else process.kill(lab.identity('supervisor').pid, 'SIGKILL');
  await untilLogged(/ended/);
});

it.each([
  ['missing', { names: [] }, true, /^$/],
  ['refused', { body: 'echo denied >&2; exit 1' }, true, /^--what=sleep .*cat\n--what=idle .*cat\n$|^-i -s cat\n$/],
  ['not wanted', {}, false, /^$/],
])('runs a step silently if the inhibitor is %s', async (_, options, isWanted, pattern) => {
  const untilLogged = installInhibitors(options);
  const lab = await beginStep(isWanted);
  await lab.untilWaiting();
  await untilLogged(pattern);
  lab.letGo();
  expect([await lab.untilState('ended'), lab.read('supervisorErrors')]).toMatchObject([{ end: { code: 7 } }, '']);
});
