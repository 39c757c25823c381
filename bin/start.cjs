'use strict';
require('./mark-running.cjs');
const { findPlainCommand, runPlainCommand } = require('./plain-command.cjs');

function fail(error) {
  const isUnbuilt = error.code === 'ERR_MODULE_NOT_FOUND';
  process.stderr.write(
    isUnbuilt ? 'talos-tui is not built yet: run `npm ci && npm run build` in its folder.\n' : `${error.stack}\n`
  );
  process.exit(isUnbuilt ? 64 : 70);
}

const commands = require('node:path').join(__dirname, '..', 'dist', 'commands.js');
const name = findPlainCommand(process.argv.slice(2), require('node:tty').isatty(1));
if (name !== null && require('node:fs').existsSync(commands)) runPlainCommand(name, commands);
// Apart from talos-tui.cjs because import() itself is a syntax error for the Nodes that check-node refuses.
else import('../dist/talos-tui.js').catch(fail);
