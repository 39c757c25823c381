'use strict';
// The first script of the executable (build-executable.ts). Node loads the bundle from within the executable, as if it were in this
// folder, which no machine can have.
const { createRequire, registerHooks } = require('node:module');
const { getAsset } = require('node:sea');

const folder = '/dev/null/talos-tui/';
const root = `file://${folder}`;

// talos-tui starts its helpers as with any other Node: by the path of process.execPath, and then that of their own file.
const [, , first = ''] = process.argv;
const isHelper = first.startsWith(folder);
if (isHelper) process.argv.splice(1, 1);
const program = isHelper ? `file://${first}` : `${root}talos-tui.js`;

/** Only a module may import one that has a top-level await. */
const start = `${root}start.js`;
const sourceOf = (url) =>
  url === start ? `import(${JSON.stringify(program)});` : getAsset(url.slice(root.length), 'utf8');

registerHooks({
  resolve(specifier, context, next) {
    const isOurs = specifier.startsWith(root) || (specifier.startsWith('./') && context.parentURL?.startsWith(root));
    if (!isOurs) return next(specifier, context);
    return { url: new URL(specifier, context.parentURL).href, format: 'module', shortCircuit: true };
  },
  load(url, context, next) {
    if (!url.startsWith(root)) return next(url, context);
    return { source: sourceOf(url), format: 'module', shortCircuit: true };
  },
});
createRequire(start)(start);
