// Machines that boot from the network are often named after their serial number, e.g. "talos-7xk2m93".

const serialWordPattern = /(?<![a-z\d])(?=[a-z]*\d)[a-z\d]{5,}/g;

/** Returns each word of a host name that may be a serial number, and the name's pattern without it. */
function listSerialWords(name: string): readonly { readonly word: string; readonly scheme: string }[] {
  const [host = ''] = name.toLowerCase().split('.');
  return [...host.matchAll(serialWordPattern)].map(({ 0: word, index }) => ({
    word,
    scheme: `${host.slice(0, index)}*${host.slice(index + word.length)}`,
  }));
}

export const mayBeNamedAfterSerial = (name: string): boolean => listSerialWords(name).length > 0;

/** A node that is down reports no serial number, but its name follows the same pattern as those of the others. */
export function findSerialsInNames(names: readonly string[], serials: readonly string[]): readonly string[] {
  const known = new Set(serials.map((serial) => serial.toLowerCase()));
  const words = names.flatMap(listSerialWords);
  const schemes = new Set(words.filter(({ word }) => known.has(word)).map(({ scheme }) => scheme));
  return words.filter(({ scheme }) => schemes.has(scheme)).map(({ word }) => word);
}
