import { createNumbering } from './anonymize.ts';

// A secret without a label cannot be told from an id, so a quoted line loses both.

/** The letters that often follow each letter in English and in the names of programs. */
const followersByLetter: Readonly<Record<string, string>> = {
  a: 'bcdfgiklmnprstuvwxy',
  b: 'aeijlorsuy',
  c: 'acdeghiklorstuy',
  d: 'abdeghilmnorsuwy',
  e: 'abcdefgilmnopqrstuvwxy',
  f: 'aefilorstuy',
  g: 'aeghilnoprsu',
  h: 'aceiortuy',
  i: 'abcdefgklmnoprstvxz',
  j: 'aeosu',
  k: 'aeilnsu',
  l: 'abdefilopstuvy',
  m: 'abdeilmopsu',
  n: 'acdefghiklmnorstuvxy',
  o: 'abcdfgiklmnoprstuvwxy',
  p: 'acdehiloprstuy',
  q: 'lu',
  r: 'abcdefgiklmnoprstuvwy',
  s: 'acehiklmnopqstuwy',
  t: 'acdefhilmnoprstuwy',
  u: 'abcdefgilmnoprstx',
  v: 'aeimo',
  w: 'aehinors',
  x: 'aceipty',
  y: 'aeilmnopst',
  z: 'aeio',
};

/** How unusual it is that one character follows another, from 0 to 1. */
function ratePair(first: string, second: string): number {
  const pair = first + second;
  if (/^\d\d$/.test(pair)) return 0.3;
  if (/^[a-z][A-Z]$/.test(pair)) return 0.8;
  return followersByLetter[first.toLowerCase()]?.includes(second.toLowerCase()) ? 0 : 1;
}

const minRandomLength = 8;
/** A shorter number is likely a size or a time, and a longer one an account or a telephone. */
const minRandomDigits = 12;

const harmlessPatterns = [
  /^0x[\da-f]{1,16}$/,
  /^v\d+(?:alpha|beta)\d+$/,
  // Durations and sizes.
  /^(?:\d{1,11}(?:[nmu]?s|[mhdZ]|[kKMGT]i?B?))+$/,
  // The kubelet's times, in ms.
  /^1[6-9]\d{11}$/,
  // Disks and links.
  /^(?:nvme|mmcblk|en[opsP]|wl[ps])\d+(?:(?:np|[npsfuvd])\d+)*$/,
  // Our own stand-ins.
  /^(?:SERIAL\d+|(?:enx|wlx)?020000[\da-f]{6})$/,
];

function looksRandom(word: string): boolean {
  if (word.length < minRandomLength || harmlessPatterns.some((pattern) => pattern.test(word))) return false;
  if (/^\d+$/.test(word)) return word.length >= minRandomDigits;
  if (/^[\da-f]+$/i.test(word) && /\d/.test(word)) return true;
  // People join words with a digit to make a password.
  if (/^[A-Z][a-z]{2,}\d+[A-Za-z][a-z]{2}/.test(word)) return true;
  const sum = [...word].slice(1).reduce((total, char, at) => total + ratePair(word.charAt(at), char), 0);
  return sum >= 2.5 && sum / (word.length - 1) > 0.3;
}

/** Kubernetes makes the ends of pod names from these characters. */
const podSuffixPattern = /^[bcdfghj-np-tv-xz24-9]{8,10}$/;
const uuidPattern = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** Passwords and tokens have symbols, which would split them into words that are too short to judge. */
const tokenPattern = /[\w!@$%^&*#+~-]{8,}/g;

function isRandomToken(token: string): boolean {
  const words = token.split(/[^a-z\d]+/i);
  const isMixed = /[a-z]/.test(token) && /[a-z\d][A-Z]|[A-Z]{2}[a-z]|[a-zA-Z][!$%^&*#~]\w/.test(token);
  return isMixed && (words.some(looksRandom) || looksRandom(token.replace(/[_-]/g, '')));
}

const urlPattern = /(\b[a-z][a-z\d+]{1,15}:\\?\/\\?\/[^\s"'<>/?#\\]+)(\\?[/?#](?:[^\s"'<>\\]|\\[/u])*)/gi;
/** Some programs log a request without its host. */
const queryPattern = /(?<=\/[\w.-]{0,80})\?[\w.%-]{1,60}=(?:[^\s"'<>\\]|\\u)*/g;
const publicPathPattern = /^\/(?:(?:health|live|ready)z?|metrics|version|v2\/?)?$/;

function hidePath(host: string, rest: string): string {
  const path = rest.replace(/(?<!\[hidden)[.,:;)\]}]{1,5}$/, '');
  return publicPathPattern.test(path)
    ? host + rest
    : `${host}${rest.startsWith('?') ? '?' : '/'}…${rest.slice(path.length)}`;
}

/**
 * Returns a function that hides the paths and queries of URLs, and the words that look random. Each such word always
 * gets the same number, so that the reader can follow it.
 * @param kept - names that may look random, and are no secret
 */
export function createQuoteFilter(kept: readonly string[]): (line: string) => string {
  const keptWords = new Set(kept.flatMap((name) => [name, ...name.split(/[^a-z\d]+/i)]));
  const getNumber = createNumbering();
  const hide = (word: string): string => (keptWords.has(word) ? word : `[id${getNumber(word)}]`);
  const hideWords = (token: string): string =>
    token.replace(/[a-z\d]+/gi, (word, at: number) =>
      looksRandom(word) && !(token[at - 1] === '-' && podSuffixPattern.test(word)) ? hide(word) : word,
    );
  return (line) =>
    line
      .replace(urlPattern, (_, host: string, rest: string) => hidePath(host, rest))
      .replace(queryPattern, (query) => hidePath('', query))
      .replace(uuidPattern, hide)
      .replace(tokenPattern, (token) => (isRandomToken(token) ? hide(token) : hideWords(token)));
}
