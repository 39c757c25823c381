import type { Terminal } from './pty.ts';

/** What moves, scrolls and goes away again: after all of it the nodes stand there as before. */
export async function lookAround(terminal: Terminal): Promise<void> {
  await terminal.waitFor(/ryzen .*● healthy[\s\S]*intel .*● healthy[\s\S]*m1mac .*● healthy/);
  terminal.write('j');
  await terminal.waitFor(/^ ▸ intel .*● healthy/m);
  terminal.write('?');
  await terminal.waitFor('─ keys of this page');
  terminal.write('a');
  for (const page of ['1–', '2–', '3–', '4–']) {
    await terminal.waitFor(new RegExp(` ${page}\\d+ of \\d+$`, 'm'));
    terminal.write('j');
  }
  terminal.write('?');
  // Such a terminal shows a frame while it comes.
  await terminal.waitFor(isAsBefore);
}

function isAsBefore(terminal: Terminal): boolean {
  const screen = terminal.screen();
  const rowsOf = (name: string) => screen.filter((line) => new RegExp(`^ [▸ ] ${name} .*● healthy`).test(line));
  return (
    /↵ open .*q quit$/.test(screen.at(-1) ?? '') &&
    !screen.some((line) => line.includes('─ all keys')) &&
    ['ryzen', 'intel', 'm1mac'].every((name) => rowsOf(name).length === 1)
  );
}
