import { enableCompileCache, registerHooks } from 'node:module';
import { relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { InstrumenterContext } from '@stryker-mutator/api/core';
import {
  DryRunStatus,
  MutantRunStatus,
  type TestResult,
  type TestRunner,
  TestStatus,
} from '@stryker-mutator/api/test-runner';
import * as fc from 'fast-check';
import { mutationGroups } from './groups.ts';
import { cleanUps, declaredTests, hooks } from './vitest-stand-in.ts';

type LoadedTest = (typeof declaredTests)[number] & { readonly id: string; readonly fileName: string; costMs: number };

/** The instrumented code reads its mutant here, and counts what it runs. */
const stryker: InstrumenterContext = {};
const testsByFile = new Map<string, readonly LoadedTest[]>();

async function loadTests(files: readonly string[]): Promise<LoadedTest[]> {
  for (const file of files) {
    if (testsByFile.has(file)) continue;
    await import(pathToFileURL(file).href);
    hooks.splice(0);
    const about = { fileName: resolve(file), costMs: 0 };
    testsByFile.set(
      file,
      declaredTests.splice(0).map((test, index) => ({ ...test, ...about, id: `${file} ${index}` })),
    );
  }
  return [...new Set(files)].flatMap((file) => testsByFile.get(file) ?? []);
}

/** Returns why the test fails, or null. */
async function runTest(test: LoadedTest): Promise<string | null> {
  const startMs = performance.now();
  try {
    await test.run();
    return null;
  } catch (error) {
    return String(error);
  } finally {
    for (const cleanUp of cleanUps.splice(0)) await cleanUp();
    test.costMs = performance.now() - startMs;
  }
}

/** Loads each module once. Stryker's own runner for Vitest loads them all again for every mutant. */
export const inProcessRunner: TestRunner = {
  capabilities: () => ({ reloadEnvironment: false }),

  async init() {
    enableCompileCache();
    Object.assign(globalThis, { __stryker__: stryker });
    const standIn = import.meta.resolve('./vitest-stand-in.ts');
    registerHooks({ resolve: (name, context, next) => next(name === 'vitest' ? standIn : name, context) });
    // A mutant may throw in work that no test awaits.
    process.removeAllListeners('unhandledRejection').on('unhandledRejection', () => {});
    fc.configureGlobal({ seed: 1, numRuns: 5, endOnFailure: true });
  },

  async dryRun({ files }) {
    const groups = mutationGroups.filter(
      ({ rules }) => files?.some((file) => rules.some((rule) => file.endsWith(rule))) ?? true,
    );
    const tests: TestResult[] = [];
    for (const test of await loadTests(groups.flatMap((group) => group.tests))) {
      stryker.currentTestId = test.id;
      const failureMessage = await runTest(test);
      tests.push({
        ...{ id: test.id, name: test.name, fileName: test.fileName, timeSpentMs: test.costMs },
        ...(failureMessage === null ? { status: TestStatus.Success } : { status: TestStatus.Failed, failureMessage }),
      });
    }
    const { mutantCoverage = { static: {}, perTest: {} } } = stryker;
    // Only a mutant that no test reaches after the import needs a process of its own.
    for (const id of Object.values(mutantCoverage.perTest).flatMap(Object.keys)) delete mutantCoverage.static[id];
    return { status: DryRunStatus.Complete, tests, mutantCoverage };
  },

  async mutantRun({ activeMutant: { id }, sandboxFileName, mutantActivation, testFilter, hitLimit }) {
    const activate = (activeMutant?: string) => Object.assign(stryker, { activeMutant, hitLimit, hitCount: 0 });
    const isStatic = mutantActivation === 'static';
    activate(isStatic ? id : undefined);
    const group = mutationGroups.find(({ rules }) => rules.includes(relative('.', sandboxFileName)));
    const tests = (await loadTests(group?.tests ?? [])).filter((test) => testFilter?.includes(test.id) ?? true);
    activate(id);
    for (const [index, test] of tests.sort((a, b) => a.costMs - b.costMs).entries()) {
      const failureMessage = await runTest(test);
      if (failureMessage === null) continue;
      activate();
      // An earlier mutant may have spoilt a cache. After an error, Stryker tries again in a new process.
      if (!isStatic && (await runTest(test)) !== null) throw new Error(`"${test.name}" fails without the mutant too`);
      return { status: MutantRunStatus.Killed, killedBy: [test.id], failureMessage, nrOfTests: index + 1 };
    }
    return { status: MutantRunStatus.Survived, nrOfTests: tests.length };
  },
};
