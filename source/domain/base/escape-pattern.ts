/** Unlike `RegExp.escape`, it leaves letters, quotes and equals signs as they are, so that callers can still edit the source. */
export const escapePattern = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|/]/gu, '\\$&');
