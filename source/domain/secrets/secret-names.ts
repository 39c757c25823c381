// The names that secrets go by: in messages, arguments, fields and file names.

/** "pass" also ends words such as "bypass", so it counts only on its own or after these. */
const passPrefixSource = 'require|store|key|user|admin|root|db';
export const passwordNameSource = String.raw`pass(?:w(?:or)?d|phrase)|(?<![a-z])(?:(?:${passPrefixSource})?pass(?!: \d\b)|psk|masterauth)|(?<=[_;])pwd`;
const keyNameSource =
  '(?:api|auth|access|account|private|secret|client|encryption|license|master|setup|shared|signing)[ _-]?key';
export const secretNameSource = `token|secret|credentials?|(?<![a-z])auth|authorization|${keyNameSource}`;

/** These suggest a secret wherever they stand in a name. */
export const secretStemSource = 'token|secret|passw|passphrase|(?:api|auth)-?key';

const secretWordPattern = new RegExp(`${secretStemSource}|credential|(?:${passwordNameSource})$`, 'i');

export const hasSecretWord = (name: string): boolean => secretWordPattern.test(name);

/** These are too vague for a message or a file name. */
const secretFieldPattern = /authorization|pre_?shared|salt|(?<!public[_-]?)key(?:data)?$|^(keys|auth|cookie)$/i;

/**
 * These fields may hold anything, such as files written to the machine, Kubernetes manifests, arguments of programs and
 * virtual machines, or HTTP request headers.
 */
const freeFormKeyPattern =
  /^(contents?|inlineManifest|stringData|binaryData|userData|kubeconfig|env|environment|variables|\w*headers?)$/i;

/** Checks whether a field or column with this name holds secret values, in any resource type. */
export const isSecretFieldName = (key: string): boolean =>
  hasSecretWord(key) || secretFieldPattern.test(key) || freeFormKeyPattern.test(key);

/** Checks for a flag such as `--token`, which means that the next argument is a secret. */
export const isSecretFlag = (word: unknown): boolean =>
  typeof word === 'string' && /^--?\w/.test(word) && isSecretFieldName(word.replace(/^-+/, ''));
