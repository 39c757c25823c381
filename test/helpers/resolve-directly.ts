import { registerHooks } from 'node:module';

const marked = globalThis as { resolvesDirectly?: boolean };
const ownFilePattern = /^\.\.?\/.*\.tsx?$/;

// Vitest reports each of our thousands of imports to its main process, which needs them only to watch for changes.
if (!marked.resolvesDirectly && process.env.VITEST_MODE !== 'WATCH') {
  marked.resolvesDirectly = true;
  registerHooks({
    resolve: (specifier, context, next) =>
      ownFilePattern.test(specifier)
        ? { url: new URL(specifier, context.parentURL).href, format: 'module-typescript', shortCircuit: true }
        : next(specifier, context),
  });
}
