import { expect, it } from 'vitest';
import { displayWidth } from '../../source/text/width.ts';
import { indentedCommandLines, labelledLines, lineToText, wrapHanging } from '../../source/ui/text/lines.ts';

const image = `factory.talos.dev/metal-installer/${'b8e8fbbe'.repeat(8)}:v1.13.9`;

it('does not split an image tag that fits on its own line', () => {
  const lines = labelledLines('image', image, 116).map(lineToText);
  expect(lines).toEqual([
    ` image        factory.talos.dev/metal-installer/${'b8e8fbbe'.repeat(8)}:`,
    '              v1.13.9',
  ]);
});

it('indents the continuation lines of a command', () => {
  const [first, ...others] = indentedCommandLines(`talosctl -e 192.168.1.101 upgrade --image ${image}`, 60).map(
    lineToText,
  );
  expect(first).toMatch(/^ {3}talosctl/);
  for (const line of others) expect(line).toMatch(/^ {7}\S/);
});

it.each([image, '节点'.repeat(40), 'a:b/c@d '.repeat(30), ':'.repeat(90), ''])(
  'fits %j into any width, and loses nothing',
  (text) => {
    for (let columns = 20; columns < 130; columns += 3) {
      for (const lines of [wrapHanging(' → ', text, columns), labelledLines('command', text, columns)]) {
        for (const line of lines) expect(displayWidth(lineToText(line))).toBeLessThanOrEqual(columns);
        const whole = lines
          .map(lineToText)
          .join('')
          .replace(/^ → | command/, '');
        expect(whole.replaceAll(' ', '')).toBe(text.replaceAll(' ', ''));
      }
    }
  },
);
