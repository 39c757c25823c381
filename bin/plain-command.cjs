'use strict';
// Runs a command without a screen from dist/commands.js, with the code that V8 compiled during its last run. Node's own
// cache has only what is compiled while a file loads, and compiling the rest takes two fifths of a short command's time.
const fs = require('node:fs');
const path = require('node:path');

/** These may open a screen. test/commands/plain-command.test.ts compares them with the definitions. */
const screenWords = ['upgrade', 'deploy', 'demo'];
/** With one of these, the live view prints a snapshot. They take no value. */
const snapshotFlags = ['--json', '--once'];

/** A word after an option may be its value. */
const isCertainlyWord = (arg, before = '') =>
  !arg.startsWith('-') && (!before.startsWith('-') || before.includes('=') || snapshotFlags.includes(before));

/** Returns the name under which the line's compiled code is kept, or null if the line may open a screen. */
function findPlainCommand(args, hasTerminal) {
  if (args.includes('--help') || args.includes('-h')) return 'help';
  if (args.some((arg) => screenWords.includes(arg)) && !args.includes('--dry-run')) return null;
  const word = args.find((arg, index) => isCertainlyWord(arg, args[index - 1]));
  if (word !== undefined) return /^[a-z0-9-]{1,20}$/.test(word) ? word : 'other';
  return !hasTerminal || args.some((arg) => snapshotFlags.includes(arg)) ? 'other' : null;
}

/** Throws if the user has no home directory. */
function getCacheFile(name) {
  const { NODE_COMPILE_CACHE: own, XDG_CACHE_HOME: cacheHome = '' } = process.env;
  const getBase = () => (path.isAbsolute(cacheHome) ? cacheHome : path.join(require('node:os').homedir(), '.cache'));
  return path.join(own || path.join(getBase(), 'talos-tui', 'compiled'), 'by-command', name);
}

/** V8 checks only the length of the source, and may crash on damaged code, so the first line vouches for both. */
const toHeader = (stamp, code, isComplete) => `${stamp} ${require('node:zlib').crc32(code)} ${isComplete}`;

function readCode(name, stamp) {
  try {
    const saved = fs.readFileSync(getCacheFile(name));
    const end = saved.indexOf('\n');
    const header = saved.toString('latin1', 0, end);
    const code = saved.subarray(end + 1);
    const isComplete = header.endsWith('true');
    return header === toHeader(stamp, code, isComplete) ? { code, isComplete } : null;
  } catch {
    return null;
  }
}

function saveCode(name, stamp, script, isComplete) {
  let temporary;
  try {
    const file = getCacheFile(name);
    fs.mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    temporary = `${file}.${process.pid}`;
    const code = script.createCachedData();
    fs.writeFileSync(temporary, Buffer.concat([Buffer.from(`${toHeader(stamp, code, isComplete)}\n`), code]));
    fs.renameSync(temporary, file);
  } catch {
    // The disk may be full, or the home directory read-only.
    if (temporary && fs.existsSync(temporary)) fs.rmSync(temporary);
  }
}

/** @param file - a script whose value is the program, as a function */
function runPlainCommand(name, file) {
  const { size, mtimeMs, ctimeMs } = fs.statSync(file);
  const stamp = [size, mtimeMs, ctimeMs, process.version].join();
  const saved = readCode(name, stamp);
  const { Script } = require('node:vm');
  const script = new Script(fs.readFileSync(file, 'latin1'), { filename: file, cachedData: saved?.code });
  const usable = script.cachedDataRejected ? null : saved;
  process.on('exit', (exitCode) => {
    // A command that has read nothing has compiled little, and an unknown one must leave no file.
    const isComplete = exitCode <= 1;
    const isBetter = usable ? isComplete && !usable.isComplete : exitCode !== 64;
    if (isBetter) saveCode(name, stamp, script, isComplete);
  });
  const { fileURLToPath, pathToFileURL } = require('node:url');
  // The manual is imported by its URL.
  const requireOutside = (id) => require(id.startsWith('file:') ? fileURLToPath(id) : id);
  script.runInThisContext()(requireOutside, { url: pathToFileURL(file).href });
}

module.exports = { findPlainCommand, runPlainCommand };
