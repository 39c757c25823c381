import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { type BuildOptions, build, type OutputFile, type Plugin, transform } from 'esbuild';

/** bin/plain-command.cjs leaves every line that may open a screen to the whole program. */
const withoutScreen: Plugin = {
  name: 'without-screen',
  setup({ onLoad }) {
    onLoad({ filter: /\/source\/commands\/view\/open\.ts$/ }, () => ({
      contents: "export function openLiveView() { throw new Error('dist/commands.js has no screen'); }",
    }));
  },
};

async function toEntry({ path: file, text }: OutputFile): Promise<string> {
  const { code } = await transform(text, {
    format: 'cjs',
    platform: 'node',
    minifyWhitespace: true,
    define: { 'import.meta': 'importMeta' },
    supported: { 'dynamic-import': false },
  });
  return `${JSON.stringify(`./${path.basename(file)}`)}(module){${code}}`;
}

/**
 * Writes the program without its screens as one script, because only a script can keep the code that V8 compiled while
 * it ran (bin/plain-command.cjs). Each part is a function of its own, so V8 spends nothing on those that are not loaded.
 */
export async function writeCommandsScript(options: BuildOptions & { readonly plugins: Plugin[] }): Promise<void> {
  const { outputFiles } = await build({
    ...options,
    entryPoints: [{ in: 'source/cli.ts', out: 'cli' }],
    write: false,
    banner: {},
    plugins: [withoutScreen, ...options.plugins],
  });
  const script = `(function (requireOutside, importMeta) {
  'use strict';
  const parts = {${(await Promise.all(outputFiles.map(toEntry))).join(',\n')}};
  const loaded = new Map();
  function require(name) {
    if (!Object.hasOwn(parts, name)) return requireOutside(name);
    if (!loaded.has(name)) parts[name](loaded.getOrInsert(name, { exports: {} }));
    return loaded.get(name).exports;
  }
  require('./cli.js');
})`;
  writeFileSync('dist/commands.js', script);
}
