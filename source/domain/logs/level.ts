/** A higher level is more severe. 0 means that the line has no level. */
export type LogLevel = 0 | 1 | 2 | 3 | 4 | 5;

export const noLevel: LogLevel = 0;
export const warningLevel: LogLevel = 3;
export const errorLevel: LogLevel = 4;

/** The letters are those of klog, plus D for debug, which klog does not have. */
export const levelLetters = [' ', 'D', 'I', 'W', 'E', 'F'] as const;

export const levelNames = ['none', 'debug', 'info', 'warning', 'error', 'fatal'] as const;

const levelByKeyword: Readonly<Record<string, LogLevel>> = {
  trace: 1,
  trce: 1,
  trc: 1,
  verbose: 1,
  vrb: 1,
  debug: 1,
  debu: 1,
  dbg: 1,
  dbug: 1,
  info: 2,
  inf: 2,
  information: 2,
  notice: 2,
  warn: 3,
  wrn: 3,
  warning: 3,
  error: 4,
  err: 4,
  eror: 4,
  erro: 4,
  severe: 4,
  dpanic: 5,
  panic: 5,
  fatal: 5,
  fata: 5,
  ftl: 5,
  critical: 5,
  crit: 5,
  alert: 5,
  emerg: 5,
  emergency: 5,
};

const levelLookup = new Map(Object.entries(levelByKeyword));

/** Most lines start with some other word, which this tells apart much faster than a lookup of the word. */
const toInitialAndLength = (word: string): number => (word.charCodeAt(0) | 0x20) * 256 + word.length;
const initialsAndLengths = new Set([...levelLookup.keys()].map(toInitialAndLength));

/** Accepts the level names of log libraries and the kernel in any case, and returns 0 for other words. */
export function parseLogLevel(word: string): LogLevel {
  if (word === '' || !initialsAndLengths.has(toInitialAndLength(word))) return noLevel;
  return levelLookup.get(word) ?? levelLookup.get(word.toLowerCase()) ?? noLevel;
}
