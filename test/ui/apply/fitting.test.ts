import { expect, it } from 'vitest';
import { formatEditKeptMessage } from '../../../source/ui/keys/apply.ts';

const file = '~/.local/state/talos-tui/edits/homelab/ryzen.yaml';

it.each([
  ['the path goes first', 'canceled: line 9 needs true or false', 'canceled: line 9 needs true or false'],
  [
    'then the end of the reason, whatever it names',
    'canceled: line 12: the file in /etc/kubernetes is not registered in this version of talosctl',
    'canceled: line 12: the file in /etc/kubernetes is not regi…',
  ],
])('“your edit is kept” is never cut off: %s', (_, reason, shown) => {
  const sentence = `${reason}; your edit is kept in ${file}`;
  expect(formatEditKeptMessage(reason, file, 78)).toBe(`${shown}; your edit is kept`);
  expect(formatEditKeptMessage(reason, file, 198)).toBe(sentence);
});
