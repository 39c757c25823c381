/** Returns a repeatable pseudo-random number from 0 to 2³²−1 (FNV-1a of the parts, with a final mix). */
export function seededRandom(...parts: readonly (string | number)[]): number {
  let hash = 0x811c9dc5;
  for (const part of parts) {
    const text = `${part}/`;
    for (let at = 0; at < text.length; at += 1) {
      hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
    }
  }
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  hash = Math.imul(hash ^ (hash >>> 12), 0x297a2d39);
  return (hash ^ (hash >>> 15)) >>> 0;
}

/** @throws RangeError if `choices` is empty. */
export function pickBySeed<T>(choices: readonly T[], seed: number): T {
  const [first] = choices;
  if (first === undefined) throw new RangeError('nothing to choose from');
  return choices[seed % choices.length] ?? first;
}

/** Returns eight hexadecimal digits, which are always the same for the same parts. */
export const seededHex = (...parts: readonly (string | number)[]): string =>
  seededRandom(...parts)
    .toString(16)
    .padStart(8, '0');

export function seededUuid(...parts: readonly (string | number)[]): string {
  const digits = [0, 1, 2, 3].map((index) => seededHex(...parts, index)).join('');
  return digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12})$/, '$1-$2-4$3-a$4-$5');
}
