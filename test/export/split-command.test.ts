import { describe, expect, it } from 'vitest';
import { splitCommand } from '../../source/export/open-lines.ts';
import { createRandom } from '../helpers/property-seed.ts';

describe('splitCommand', () => {
  it.each<[string, readonly string[]]>([
    ['less', ['less']],
    ['less -R +G', ['less', '-R', '+G']],
    ['  less \t-R\n', ['less', '-R']],
    ['"/opt/my editor/bin" -w', ['/opt/my editor/bin', '-w']],
    ["vim -c 'set nowrap'", ['vim', '-c', 'set nowrap']],
    [`a'b c'"d e"f`, ['ab cd ef']],
    [`'"' "'"`, ['"', "'"]],
    [`x '' ""`, ['x', '', '']],
    ['', []],
    [' \t ', []],
    [
      'less $HOME;rm -rf ~ `x` $(y) | z > w & \\n',
      ['less', '$HOME;rm', '-rf', '~', '`x`', '$(y)', '|', 'z', '>', 'w', '&', '\\n'],
    ],
  ])('%j', (text, words) => {
    expect(splitCommand(text)).toEqual(words);
  });

  it.each(["less '", 'less "-R', `'"`, `a"b'c`, `"a" "`])('returns null for the unclosed quote in %j', (text) => {
    expect(splitCommand(text)).toBeNull();
  });

  it('round-trips arbitrary quoted words', () => {
    const random = createRandom();
    const characters = `ab -\t"$\\;|é`;
    for (let round = 0; round < 500; round++) {
      const words = Array.from({ length: 1 + random(4) }, () =>
        Array.from({ length: random(8) }, () => characters[random(characters.length)]).join(''),
      );
      expect(splitCommand(words.map((each) => `'${each}'`).join(' '))).toEqual(words);
    }
  });
});
