'use strict';
// `npm start` replaces no files while a process that is listed here runs. Only a checkout has the folder.
const { rmSync, writeFileSync } = require('node:fs');

const mark = require('node:path').join(__dirname, '..', 'dist', 'running', String(process.pid));
try {
  writeFileSync(mark, '');
  process.on('exit', () => rmSync(mark, { force: true }));
} catch {
  // It is installed or read-only, so nothing builds here.
}
