import { readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

// Node loads the tests itself, which is much faster than Vite's module runner. It strips types, but knows no JSX.
const require = createRequire(import.meta.url);

registerHooks({
  load(url, context, next) {
    if (!/\.tsx(\?|$)/.test(url)) return next(url, context);
    const file = fileURLToPath(url);
    const { transformSync }: typeof import('esbuild') = require('esbuild');
    const { code } = transformSync(readFileSync(file), {
      loader: 'tsx',
      jsx: 'automatic',
      sourcefile: file,
      sourcemap: 'inline',
    });
    return { format: 'module', source: code, shortCircuit: true };
  },
});
