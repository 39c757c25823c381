import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type BuildOptions, build, type Plugin, transform } from 'esbuild';
import { manualPages } from '../source/commands/docs/pages.ts';
import { writeCommandsScript } from './commands-script.ts';
import { forNode, joinStages } from './join-stages.ts';
import { keptCleanTexts, keptTexts } from './kept-frames.ts';
import { manPage } from './man-page.ts';
import { noticesOf } from './notices.ts';

/** Ink asks for it only when DEV is set; it is no dependency of ours. */
const withoutDevtools: Plugin = {
  name: 'without-devtools',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^react-devtools-core$/ }, ({ path }) => ({ path, namespace: 'empty' }));
    onLoad({ filter: /.*/, namespace: 'empty' }, () => ({ contents: 'export default {};' }));
  },
};

/**
 * An `import` of a Node module evaluates all of its lazy exports, which loads the HTTP client, Web Crypto and more. That
 * costs 30 ms before the first picture; a `require` costs nothing.
 */
const requiredBuiltins: Plugin = {
  name: 'required-builtins',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/ }, ({ path, kind, namespace }) =>
      kind === 'require-call'
        ? { path, external: true }
        : { path, namespace: namespace === 'shared' ? 'required' : 'shared' },
    );
    // esbuild copies all exports of a CommonJS module for each file that imports it, so only this one does.
    onLoad({ filter: /.*/, namespace: 'shared' }, ({ path }) => ({
      contents: `export * from '${path}'; export { default } from '${path}';`,
    }));
    onLoad({ filter: /.*/, namespace: 'required' }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
  },
};

/** Replaces a package with code that requires it on first use. */
function loadLate(name: string, contents: string): Plugin {
  const late = `late-${name}`;
  return {
    name: late,
    setup({ onResolve, onLoad }) {
      onResolve({ filter: new RegExp(`^${name}$`) }, ({ path, namespace }) =>
        namespace === late ? undefined : { path, namespace: late },
      );
      onLoad({ filter: /.*/, namespace: late }, () => ({ resolveDir: import.meta.dirname, contents }));
    },
  };
}

/**
 * string-width and `Intl.Segmenter` take 100 ms to load, and what the screen shows at first does not need them: they are
 * loaded with the first text that does.
 */
const lateStringWidth = loadLate(
  'string-width',
  `import { tryMeasureWidth } from '../source/text/plain.ts';
  let whole;
  export default (text, options) =>
    tryMeasureWidth(text, options) ?? (whole ??= require('string-width').default)(text, options);`,
);

/** marked takes 50 ms to load, and only a run's report and the manual need it. */
const lateMarked = loadLate('marked', "export const lexer = (text) => require('marked').lexer(text);");

/** V8 keeps the text of all code in memory, and each name in it once more. Our own names stay, for the traces of --debug. */
const shortLibraryNames: Plugin = {
  name: 'short-library-names',
  setup({ onLoad }) {
    onLoad({ filter: /\/node_modules\/.*\.[cm]?js$/, namespace: 'file' }, async ({ path }) => ({
      contents: (await transform(readFileSync(path, 'utf8'), { minifyIdentifiers: true })).code,
    }));
  },
};

const options = {
  ...forNode,
  outdir: 'dist',
  splitting: true,
  chunkNames: '[name]-[hash]',
  metafile: true,
  jsx: 'automatic',
  legalComments: 'none',
  define: {
    'process.env.NODE_ENV': '"production"',
    // Yoga takes its WebAssembly from a text in the bundle; where there is a fetch it loads Node's whole HTTP client first.
    fetch: 'undefined',
    'Intl.Segmenter': 'LateSegmenter',
  },
  // Its default entry is a UMD module, whose `require` calls esbuild cannot follow.
  alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
  inject: ['source/text/late-segmenter.ts'],
  // Bundled CommonJS modules (ink-table) still call require.
  banner: {
    js: "import { createRequire as createRequireOfBundle } from 'node:module';const require = createRequireOfBundle(import.meta.url);",
  },
  plugins: [
    withoutDevtools,
    requiredBuiltins,
    lateStringWidth,
    lateMarked,
    keptTexts,
    keptCleanTexts,
    shortLibraryNames,
  ],
} satisfies BuildOptions;

// Executables and packages for a release stay.
for (const file of globSync('dist/*.js')) rmSync(file);
// See prepare-start.ts.
mkdirSync('dist/running', { recursive: true });
const { metafile } = await build({
  ...options,
  entryPoints: [{ in: 'source/cli.ts', out: 'talos-tui' }],
});
// A few files: they start in under half the time of unbundled modules. The first picture is drawn and the first
// talosctl runs before the configuration is read; the engine is loaded next, and then what draws.
await joinStages(metafile, [
  ['source/cli.ts'],
  ['source/commands/main.ts', 'source/commands/view/open.ts'],
  ['source/commands/view/run.ts'],
  ['source/program/engine.ts', 'source/program/save-start.ts'],
  ['source/commands/view/sources.ts'],
  ['source/commands/view/screen.ts'],
]);
await writeCommandsScript({ ...options, plugins: [lateStringWidth, lateMarked] });
// Programs of their own share no files with it.
const { metafile: others } = await build({
  ...options,
  entryPoints: [
    { in: 'source/simulator/main.ts', out: 'simulated-talosctl' },
    { in: 'source/run-step/supervise.ts', out: 'supervise-step' },
    { in: 'source/jump/carry-step.ts', out: 'carry-step' },
  ],
});
// Installations have no docs/: `talos-tui docs` prints the pages.
const manual = Object.fromEntries(manualPages.map((name) => [name, readFileSync(`docs/${name}.md`, 'utf8')]));
writeFileSync('dist/manual.js', `export default ${JSON.stringify(manual)};`);
/** esbuild leaves only regular expressions with other characters. One of them, and V8 keeps the whole file with two bytes each. */
for (const file of globSync('dist/*.js')) {
  const text = readFileSync(file, 'utf8');
  const escaped = text.replace(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  if (escaped !== text) writeFileSync(file, escaped);
}
const inputs = [metafile, others].flatMap((one) => Object.keys(one.inputs));
const bundled = Object.values(metafile.outputs).flatMap((one) => Object.entries(one.inputs));
if (bundled.some(([file, { bytesInOutput }]) => file.endsWith('zod/v4/locales/de.js') && bytesInOutput > 0))
  throw new Error('all of zod is in the bundle, which slows the start: use `import * as z`');
writeFileSync('dist/LICENSES.txt', noticesOf([...new Set(inputs)]));
writeFileSync('dist/talos-tui.1', manPage());
