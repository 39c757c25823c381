// Preloaded into supervisors and the simulated talosctl. Some stages of a step last a millisecond, so the step stands
// still at the one that the file in TEST_HOLD_FILE names, until that file changes.
const { readFileSync } = require('node:fs');

const readHold = () => readFileSync(process.env.TEST_HOLD_FILE, 'utf8');

function waitIf(isMeant) {
  const hold = readHold();
  if (!isMeant(JSON.parse(hold))) return;
  while (readHold() === hold) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
}

const [, program = '', ...words] = process.argv;
if (/supervise(-step)?\.js$/.test(program)) waitIf(({ at }) => at === 'confirmed');
if (program.endsWith('talosctl.cjs') && (words.includes('upgrade') || words.includes('reboot'))) {
  waitIf(({ at, address }) => at === 'pull' && words.includes(address));
  const write = process.stderr.write.bind(process.stderr);
  process.stderr.write = (text) => {
    write(text);
    waitIf(({ mark, address }) => mark !== undefined && text.includes(mark) && words.includes(address));
    return true;
  };
}
