import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Plugin } from 'esbuild';

// Ink makes each frame anew, though most of it is as before. These parts of the build have it keep what it has made.

const keptRows = path.resolve(import.meta.dirname, '../source/terminal/painter/kept-rows.ts');

/** Replaces how Ink makes the rows of a frame. */
export const keptTexts: Plugin = {
  name: 'kept-texts',
  setup({ onLoad }) {
    onLoad({ filter: /\/ink\/build\/output\.js$/ }, ({ path: file }) => ({
      contents: `import { keepRows } from ${JSON.stringify(keptRows)};
        ${readFileSync(file, 'utf8')}
        keepRows(Output);`,
    }));
  },
};

/** It also cleans each text of a frame anew. */
export const keptCleanTexts: Plugin = {
  name: 'kept-clean-texts',
  setup({ onLoad }) {
    onLoad({ filter: /\/ink\/build\/sanitize-ansi\.js$/ }, ({ path: file }) => {
      const text = readFileSync(file, 'utf8');
      const own = 'export default sanitizeAnsi;';
      if (!text.includes(own)) throw new Error(`${file} has changed: see scripts/kept-frames.ts`);
      const contents = text.replace(
        own,
        `const kept = new Map();
        export default (text) => {
          let clean = kept.get(text);
          if (clean === undefined) {
            if (kept.size > 1000) kept.clear();
            clean = sanitizeAnsi(text);
            kept.set(text, clean);
          }
          return clean;
        };`,
      );
      return { contents };
    });
  },
};
