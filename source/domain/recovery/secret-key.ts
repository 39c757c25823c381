/** Whether the text contains an age or SSH secret key, possibly surrounded by the comments of its file. */
export const hasSecretKey = (text: string): boolean =>
  /AGE-(?:SECRET-KEY|PLUGIN)-[\w-]*1\w{12}|PRIVATE KEY-----/i.test(text);
