import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';

const dist = path.resolve(import.meta.dirname, '../../../dist');
const scripts = ['talos-tui', 'supervise-step', 'simulated-talosctl'];

/** Each simulated process has its own of these. */
const globalNames = [
  ...['require', 'process', 'console', 'globalThis', 'global', 'crypto', 'WebAssembly', 'AbortSignal'],
  ...['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'clearImmediate'],
];

/** A built script as a function. Each call runs all its modules anew. */
export type Bundle = (globals: Readonly<Record<string, unknown>>) => Promise<void>;

export const getBundlePath = (script: string): string => path.join(dist, 'test', `${script}.cjs`);

/** The build imports only node:module, and requires every other module of Node.js through it. */
const ownRequire: Plugin = {
  name: 'own-require',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:module$/ }, ({ path: name }) => ({ path: name, namespace: 'own' }));
    onLoad({ filter: /.*/, namespace: 'own' }, () => ({ contents: 'export const createRequire = () => ownRequire;' }));
  },
};

/** The diagnostics channel that gets each `RunPageData` of a screen. */
export const runPageChannel = 'talos-tui:run-page';

/** The search reads the page's data, and the product has no switch for tests. */
const publishRunPages = (code: string): string =>
  code.replace(
    /function (buildScreenRunPage\d*)\(/g,
    'function $1(...args) { const page = $1Unwatched(...args); runPageChannel.publish(page); return page; } function $1Unwatched(',
  );

export const setup = (): Promise<void> => writeBundles(dist);

/** Turns each script of the build in this folder into a `Bundle`, so that scenarios run the code that users get. */
export async function writeBundles(folder: string): Promise<void> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: scripts.map((script) => path.join(folder, `${script}.js`)),
    outdir: dist,
    write: false,
    bundle: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'error',
    supported: { 'dynamic-import': false },
    define: { 'import.meta': JSON.stringify({ url: pathToFileURL(path.join(dist, 'talos-tui.js')) }) },
    plugins: [ownRequire],
  });
  mkdirSync(path.join(dist, 'test'), { recursive: true });
  for (const { path: file, text } of outputFiles) {
    const channel = `const runPageChannel = require('node:diagnostics_channel').channel('${runPageChannel}');`;
    const head = `'use strict'; ${channel}\nmodule.exports = async ({ ${globalNames.join(', ')}, require: ownRequire }) => {`;
    writeFileSync(getBundlePath(path.parse(file).name), `${head}{${publishRunPages(text)}}};\n`);
  }
}
