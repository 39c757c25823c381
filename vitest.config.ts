import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { compileCache } from './test/helpers/sandbox.ts';

// The same commit must give the same result. With SEED=random, property tests look for new counterexamples.
if (process.env.SEED === 'random') {
  process.env.SEED = String(randomInt(2 ** 31));
  process.stderr.write(`SEED=${process.env.SEED} repeats this run.\n`);
}

/** The Kubernetes client reads these, and the machine's own must not decide a test. */
const withoutProxy = { HTTPS_PROXY: '', https_proxy: '', NO_PROXY: '', no_proxy: '' };

/**
 * `npm test` runs the fast ones: everything but whole programs in a terminal, and real processes. `test:e2e` runs those,
 * `test:real` what needs a real Kubernetes, etcd or talosctl. CI runs all three.
 */
const shared = {
  deps: { interopDefault: false },
  // Each project would otherwise transform the same sources again.
  fsModuleCache: true,
  // Times are shown in the local zone: frames must not depend on the machine's.
  // Programs that tests start find there what Node has compiled before.
  env: { TZ: 'UTC', NODE_COMPILE_CACHE: compileCache, ...withoutProxy },
  // No statement about speed: they only end what hangs.
  testTimeout: 90_000,
  hookTimeout: 90_000,
  expect: { poll: { timeout: 60_000 } },
  setupFiles: ['test/helpers/property-seed.ts'],
};

/** What draws: Ink is loaded for it, which takes longer than most other tests. */
const drawn = [
  'test/ui/**/*.test.{ts,tsx}',
  'test/views/**/*.test.{ts,tsx}',
  'test/helpers/**/*.test.{ts,tsx}',
  'test/commands/tabs/output.test.ts',
];

const screens = {
  ...shared,
  // Otherwise Ink starts three programs for every frame to find out how large the terminal is.
  env: { ...shared.env, COLUMNS: '80', LINES: '24' },
  isolate: false,
  setupFiles: [
    ...shared.setupFiles,
    'test/helpers/ink-for-commonjs.ts',
    'test/helpers/no-owner-stacks.ts',
    'test/helpers/plain-commands.ts',
  ],
};

/** These draw hundreds of frames, so they are left to `test:e2e`. */
const slowScreens = [
  'test/ui/**/frames.test.tsx',
  'test/ui/{log-screen,panes}.test.tsx',
  'test/ui/{drift/drift-page,etcd/etcd-page,palette/palette,tabs/resources}.test.tsx',
  'test/ui/{actions/actions,power/power,run/run,upgrade/wizard}.test.tsx',
  'test/ui/upgrade/overloaded.test.ts',
];

/**
 * Left to `test:e2e`, so that the tests one runs all day take about two minutes: what waits for supervisors and calls of
 * talosctl that are real processes, and what lets a cluster live for long in simulated time.
 */
const slow = [
  'test/commands/recovery/guided-restore.test.ts',
  'test/domain/command-line.test.ts',
  'test/domain/recovery/*-properties.test.ts',
  'test/run-step/**/*.test.ts',
  'test/simulator/deploy-process.test.ts',
  'test/simulator/upgrade-process.test.ts',
  'test/state/feed/{idle,feed,outage,partial-answers}.test.ts',
  'test/state/run/lock.test.ts',
  'test/state/run/real-steps.test.ts',
  'test/simulator/practice.test.ts',
  'test/talosctl/process-runner.test.ts',
  'test/state/logs/simulated-logs.test.ts',
  'test/state/run/storage-properties.test.ts',
  'test/state/run/survive.test.ts',
];

const withJumpHost = ['test/e2e/jump/**/*.test.ts'];

const wholeProgram = {
  // They wait most of their time, for clusters and terminals: each core has work for several files.
  maxWorkers: 3 * availableParallelism(),
  maxConcurrency: 2,
  sequence: { groupOrder: 1 },
  globalSetup: ['test/helpers/build-once.ts'],
  testTimeout: 300_000,
  hookTimeout: 300_000,
};

/** They put something else in the place of a module, or need Node's TLS as it is before anybody has loaded a part of it. */
const withOwnModules = [
  'test/commands/main.test.ts',
  'test/program/machine-names.test.ts',
  'test/state/run/journal.test.ts',
  'test/kubernetes/**/*.test.ts',
  'test/talosctl/fingerprint.test.ts',
  'test/state/kubeconfig/kubeconfig.test.ts',
];

/** These files are small but take longest. If they started last, the cores would be idle while they end. */
const longRunningPattern = /kill|journey|power|upgrade|kubernetes|recovery|restore|notify|deploy|guard|logs|drain/;

class LongRunningFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification) =>
      Number(longRunningPattern.test(moduleId.split(/\/test\/(?:e2e|real)\//)[1] ?? ''));
    return (await super.sort(files)).sort((a, b) => isLong(b) - isLong(a));
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongRunningFirst },
    // The main process has little to do beside them.
    maxWorkers: '100%',
    projects: [
      {
        test: {
          ...shared,
          name: 'unit',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: ['test/e2e/**', 'test/real/**', 'test/release/**', ...slow, ...withOwnModules, ...drawn],
          // What is loaded is loaded once: most of it is pure, and loading took longer than the tests.
          isolate: false,
          setupFiles: [...shared.setupFiles, 'test/helpers/plain-commands.ts'],
        },
      },
      {
        test: {
          ...shared,
          name: 'own modules',
          include: withOwnModules,
        },
      },
      { test: { ...screens, name: 'screens', include: drawn, exclude: slowScreens } },
      { test: { ...screens, ...wholeProgram, name: 'slow screens', include: slowScreens } },
      {
        test: {
          ...shared,
          ...wholeProgram,
          name: 'processes',
          include: slow,
        },
      },
      {
        test: {
          ...shared,
          ...wholeProgram,
          name: 'e2e',
          include: ['test/e2e/**/*.test.{ts,tsx}'],
          exclude: withJumpHost,
          // Nearly every file needs the simulator, which takes a second to load.
          isolate: false,
          setupFiles: [...shared.setupFiles, 'test/helpers/plain-commands.ts'],
        },
      },
      {
        test: {
          ...shared,
          ...wholeProgram,
          name: 'jump host',
          include: withJumpHost,
        },
      },
      {
        test: {
          ...shared,
          ...wholeProgram,
          name: 'real',
          include: ['test/real/**/*.test.ts'],
          globalSetup: [...wholeProgram.globalSetup, 'test/real/helpers/programs.ts'],
        },
      },
      // Only for scripts/check-release.ts, which prepares what they need.
      ...(process.env.TALOS_TUI_COMMAND === undefined
        ? []
        : [
            {
              test: {
                ...shared,
                name: 'release',
                testTimeout: 900_000,
                include: ['test/release/**/*.test.ts'],
                fileParallelism: false,
              },
            },
          ]),
    ],
  },
});
