import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { cleanUp } from '../helpers/program.ts';
import { openSandbox } from '../helpers/sandbox.ts';

afterAll(cleanUp);

it('the npm package runs with no other packages installed', () => {
  const { workingDirectory, temporary, environment } = openSandbox();
  const env = { ...environment, PATH: process.env.PATH };
  // The bundle is there already, and other tests are using it.
  execFileSync('npm', ['pack', '--ignore-scripts', '--silent', '--pack-destination', temporary], { env });
  const archive = join(temporary, `talos-tui-${packageJson.version}.tgz`);
  execFileSync('npm', ['install', '--offline', '--ignore-scripts', '--silent', archive], {
    cwd: workingDirectory,
    env,
  });
  const packages = join(workingDirectory, 'node_modules');
  expect(readdirSync(packages).filter((name) => !name.startsWith('.'))).toEqual(['talos-tui']);
  const run = (...args: string[]) =>
    execFileSync(process.execPath, [join(packages, '.bin/talos-tui'), ...args], { encoding: 'utf8', env });
  expect(run('--version')).toBe(`${packageJson.version}\n`);
  expect(run('--demo', '--once')).toMatch(/ryzen .*● healthy/);
});

it('the standalone executable runs and starts its helpers without any other files', () => {
  const { workingDirectory, environment } = openSandbox();
  mkdirSync(join(workingDirectory, 'alone'));
  const program = join(workingDirectory, 'alone/talos-tui');
  const build = ['scripts/build-executable.ts', '--this-node', program];
  execFileSync(process.execPath, build, { stdio: 'ignore' });
  // By its bare name, as users start it.
  const printed = execFileSync('talos-tui', ['--demo', '--once'], {
    encoding: 'utf8',
    env: { ...environment, PATH: join(workingDirectory, 'alone') },
  });
  expect(printed).toMatch(/ryzen .*● healthy/);
});
