/** The screens that docs/upgrade.md shows as text. Each follows a comment with its name. */
export type ManualScreen = 'plan' | 'run' | 'stop' | 'back';

function splitAtScreen(page: string, name: ManualScreen): readonly [head: string, screen: string, tail: string] {
  const opening = `<!-- screen "${name}", recorded by scripts/picture.ts -->\n\n\`\`\`text\n`;
  if (!page.includes(opening)) throw new Error(`The manual has lost the marker of the screen "${name}"`);
  const start = page.indexOf(opening) + opening.length;
  const end = page.indexOf('```', start);
  return [page.slice(0, start), page.slice(start, end), page.slice(end)];
}

export const readScreen = (page: string, name: ManualScreen): string => splitAtScreen(page, name)[1];

/** The page with a new screen. Several empty rows become one. */
export function withScreen(page: string, name: ManualScreen, screen: string): string {
  const [head, , tail] = splitAtScreen(page, name);
  const text = screen.replace(/ +$/gm, '').replace(/^(│ +│\n)\1+/gm, '$1');
  return `${head}${text.trimEnd()}\n${tail}`;
}
