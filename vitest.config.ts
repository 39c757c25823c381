import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import storedTimes from './.ci/times.json' with { type: 'json' };
import { compileCache } from './test/helpers/sandbox.ts';

// The same commit must give the same result. With SEED=random, property tests look for new counterexamples.
if (process.env.SEED === 'random') {
  process.env.SEED = String(randomInt(2 ** 31));
  process.stderr.write(`SEED=${process.env.SEED} repeats this run.\n`);
}

/** The Kubernetes client reads these, and the machine's own must not decide a test. */
const withoutProxy = { HTTPS_PROXY: '', https_proxy: '', NO_PROXY: '', no_proxy: '' };

/** A test's group follows from its name, or else from its folder (docs/dev/tests.md). All others are fast. */
const named = (group: string): string => `test/**/*.${group}.test.{ts,tsx}`;
const inFolders = (...folders: string[]): string[] => folders.map((folder) => `test/${folder}/**/*.test.{ts,tsx}`);

const shared = {
  deps: { interopDefault: false },
  // Times are shown in the local zone: frames must not depend on the machine's.
  // Programs that tests start find there what Node has compiled before.
  env: { TZ: 'UTC', NODE_COMPILE_CACHE: compileCache, ...withoutProxy },
  // No statement about speed: they only end what hangs.
  testTimeout: 300_000,
  hookTimeout: 300_000,
  expect: { poll: { timeout: 60_000 } },
  setupFiles: ['test/helpers/property-seed.ts'],
};

/** Node's TLS breaks if a part of it is loaded first (source/config/talosconfig.ts); e2e/kubernetes-tls covers that. */
const preloads = ['--import=./test/helpers/load-tsx.ts', '--import=node:tls'];

/** For all tests that replace no module. */
const native = {
  ...shared,
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [
    ...preloads,
    // Memory is cheaper than collecting it.
    '--initial-old-space-size=1000',
    // Otherwise the WebAssembly memory of every fourth simulated start would cause a full collection.
    '--external-memory-accounted-in-global-limit',
  ],
  // What is loaded is loaded once: most of it is pure, and loading took longer than the tests.
  isolate: false,
  setupFiles: ['test/helpers/resolve-directly.ts', ...shared.setupFiles, 'test/helpers/reset-shared.ts'],
};

const screens = {
  ...native,
  // Otherwise Ink starts three programs for every frame to find out how large the terminal is.
  env: { ...shared.env, COLUMNS: '80', LINES: '24' },
  setupFiles: [...native.setupFiles, 'test/helpers/ink-for-commonjs.ts', 'test/helpers/no-owner-stacks.ts'],
};

/** These only compute, so they take many times as long on a busy computer. */
const computing = { testTimeout: 1_200_000 };

const search = 'test/explore/search.test.ts';

const buildOnce = 'test/helpers/build-once.ts';

const realTime = {
  // A smaller heap makes the start of each child process cheaper.
  execArgv: preloads,
  // They wait most of their time, for clusters and terminals: each core has work for several files.
  maxWorkers: 2 * availableParallelism(),
  maxConcurrency: 2,
  sequence: { groupOrder: 1 },
};

const secondsByFile: Readonly<Record<string, number>> = storedTimes.files;

/** If the longest files started last, the cores would be idle while they end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const getSeconds = ({ moduleId }: TestSpecification) => secondsByFile[relative('.', moduleId)] ?? 0;
    // Vitest keeps a worker only while the files are of one project.
    const byProject = Map.groupBy(await super.sort(files), ({ project }) => project);
    return [...byProject.values()].flatMap((own) => own.toSorted((a, b) => getSeconds(b) - getSeconds(a)));
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    // The main process has little to do beside them.
    maxWorkers: '100%',
    projects: [
      {
        test: {
          ...screens,
          name: 'fast',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: [
            ...['slow', 'e2e', 'mocked'].map(named),
            ...inFolders('simulated', 'simulator', 'scenarios', 'e2e', 'real', 'release'),
            search,
          ],
        },
      },
      {
        test: {
          ...shared,
          name: 'mocked',
          include: [named('mocked')],
        },
      },
      {
        test: {
          ...screens,
          ...computing,
          name: 'slow',
          include: [named('slow'), ...inFolders('simulated', 'simulator')],
          exclude: [named('e2e'), named('mocked')],
        },
      },
      {
        test: {
          ...native,
          ...computing,
          env: screens.env,
          name: 'scenarios',
          include: inFolders('scenarios'),
          globalSetup: [buildOnce, 'test/helpers/simulation/bundles.ts'],
          setupFiles: [...native.setupFiles, 'test/helpers/simulation/setup.ts'],
        },
      },
      {
        test: {
          ...native,
          ...realTime,
          name: 'e2e',
          globalSetup: [buildOnce, 'test/helpers/build-terminal-programs.ts'],
          include: [named('e2e'), ...inFolders('e2e')],
        },
      },
      {
        test: {
          ...native,
          ...realTime,
          name: 'real',
          include: inFolders('real'),
          globalSetup: [buildOnce, 'test/real/helpers/programs.ts'],
        },
      },
      // Only for scripts/explore.ts, which builds the program.
      ...(process.env.TALOS_TUI_SEARCH ? [{ test: { ...native, name: 'explore', include: [search] } }] : []),
      // Only for scripts/check-release.ts, which prepares what they need.
      ...(process.env.TALOS_TUI_COMMAND === undefined
        ? []
        : [
            {
              test: {
                ...shared,
                name: 'release',
                testTimeout: 900_000,
                include: inFolders('release'),
                fileParallelism: false,
              },
            },
          ]),
    ],
  },
});
