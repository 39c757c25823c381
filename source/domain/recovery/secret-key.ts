/** Whether the text has an age or SSH secret key, perhaps with the comments of its file around it. */
export const hasSecretKey = (text: string): boolean =>
  /AGE-(?:SECRET-KEY|PLUGIN)-[\w-]*1\w{12}|PRIVATE KEY-----/i.test(text);
