import { format } from 'node:util';

export { expect, vi } from 'vitest';

// Vitest's fake timers read their defaults here, and `vi.stubEnv` its environment.
Object.assign(globalThis, { __vitest_worker__: { config: { fakeTimers: {} }, metaEnv: process.env } });

type Body = (...row: unknown[]) => unknown;

/** The tests of the file that was imported last. */
export const declaredTests: { readonly name: string; readonly run: Body }[] = [];
export const cleanUps: Body[] = [];

const withEach = (declare: (name: string, body: Body) => unknown) =>
  Object.assign(declare, {
    each: (rows: readonly unknown[]) => (name: string, body: Body) => {
      for (const row of rows.every(Array.isArray) ? rows : rows.map((one) => [one]))
        declare(format(name, ...row.slice(0, name.split('%').length - 1)), () => body(...row));
    },
  });

/** The hooks of the file and of the `describe` that is being declared. */
export const hooks: Body[] = [];
export const beforeEach = (hook: Body) => hooks.push(hook);
export const afterEach = (hook: Body) => hooks.push(() => cleanUps.push(hook));

export const describe = withEach((_, body) => {
  const { length } = hooks;
  body();
  hooks.splice(length);
});
export const it = withEach((name, body) => {
  const steps = [...hooks, body];
  async function run(): Promise<void> {
    for (const step of steps) await step();
  }
  declaredTests.push({ name, run });
});
export const onTestFinished = (cleanUp: Body) => cleanUps.push(cleanUp);
