import type { Terminal } from './pty.ts';

/**
 * Answers a question of a program that prints lines. What is typed before the question was printed to its end is dropped: then it is
 * typed again.
 *
 * @param next - what follows the answer
 */
export async function answerPlainly(terminal: Terminal, question: RegExp, text: string, next: RegExp): Promise<void> {
  await terminal.waitFor(question);
  const known = terminal.text().length;
  /** What was printed since; all of a page that has taken the place of the lines. */
  const news = (): string => terminal.text().slice(terminal.isAlternateScreen() ? 0 : known);
  const drops = (): number => news().split('Dropped').length;
  while (!next.test(news())) {
    const before = drops();
    terminal.write(`${text}\r`);
    await terminal.waitFor(() => drops() > before || next.test(news()));
  }
}
