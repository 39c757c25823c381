import { hideCommandArguments } from './command-arguments.ts';
import { passwordNameSource, secretNameSource } from './secret-names.ts';

/*
 * Secrets are found by their format or by the name before them. Quotes and escapes around them stay, so that JSON and
 * logfmt still parse. Matching takes linear time, as every repeat is bounded or nothing after it can fail.
 */

const hiddenSecretText = '[hidden]';

/** A word also starts after an escaped line break, as in a quoted log. */
const wordStartSource = String.raw`(?:(?<![\w\\-])|(?<=\\[nrt]))`;
/** Matches one character of an unquoted value, which ends at an escaped quote, line break or ampersand. */
const unquotedCharSource = String.raw`(?:[^\s"'\\]|\\(?![\\"'nrt]|u0026))`;

const tokenPrefixSource = String.raw`eyJ|gh[oprsu]_|github_pat_|gl(?:pat|rt|dt)-|glsa_|tskey-|xox[abprs]-|AGE-(?:SECRET-KEY|PLUGIN)-|AIza|ya29\.|hv[sb]\.|dckr_pat_|do[opr]_v1_|[rs]k_(?:live|test)_|(?:sk-|hf_|npm_|SG\.)(?=[\w-]{0,20}[A-Za-z\d]{20})`;

/** These match secrets by their format. The first group of each pattern is kept. */
const secretPatterns: readonly RegExp[] = [
  /()-----BEGIN (?!CERTIFICATE|PUBLIC)(?:[^"\\]|\\{1,8}[nr])*?(?:-----END [A-Z\d ]{1,40}-----|(?="|\\(?!\\{0,7}[nr])|$))/g,
  // Matches PEM in base64.
  /()LS0tLS1CRUdJTi[\w+/=-]+/g,
  // Matches URL credentials, even if the password has a slash or is cut off. Ports and digests are not matched.
  /(:\/\/)[^\s"/:[@]{0,100}:(?!\d{1,5}(?!\w))[^\s"]{1,200}(?=@(?!sha\d{3}:)|…)/g,
  /(:\/\/)[^\s"/]{1,2000}(?=@(?!sha\d{3}:))/g,
  // Matches credentials without a URL scheme, as in a database address.
  /(:)(?<=(?:^|[\s"'=(])[\w.-]{1,60}:)[^\s"/:@]{1,200}(?=@(?:tcp\(|[a-z][\w-]{0,60}[.:/](?<!sha\d{3}:)|\d{1,3}\.\d))/g,
  /(:)(?<=(?:^|[\s"'=(])[\w.-]{1,60}:)[^\s"]{1,200}(?=@(?:tcp|unix)\()/g,
  // These clients take a password after a short flag. Any other's counts if it looks random.
  /(\b(?:redis|valkey|keydb)-cli\b[^"\n]{0,200}? -a ['"]?|\bsshpass -p ?['"]?|\bmongo[a-z]{0,8} [^"\n]{0,200}?(?<= )-p ['"]?|\b(?:mysql|mariadb)[\w-]{0,8} [^"\n]{0,200}?(?<= )-p['"]?)[^\s"'\\]+/g,
  /( -[apPw] ['"]?)(?=[^\s"'/]{0,60}[a-z][A-Z\d])(?=[^\s"'/]{0,60}[A-Z])[\w!@#%^*+.~-]{8,200}(?![^\s"'\\])/g,
  /(\b(?:(?:create|alter) user|grant)\b.{0,200}? identified (?:with \w{1,40} )?by (?:password )?\\{0,7}["']?)(?!\[hidden|password )[^\s"'\\;]+/gi,
  // Matches a password's hash, as in /etc/shadow or an htpasswd file.
  /()(?<![\w$])\$(?:[156y]|2[aby]|apr1|argon2[a-z]{1,2})\$[\w./$=,+-]{20,}/g,
  // Go's YAML decoder quotes the start of a value that has the wrong type.
  /(\bcannot (?:construct|unmarshal) !!\w{1,20} `)[^\n]{1,60}?(?=` into |$)/gm,
  /(\/bot)\d{6,12}:[\w-]{20,}/g,
  /( -(?:u|-user) [a-z][\w.@-]{0,60}:)[^\s"'\\]+/g,
  /((?:[?&]|&amp;|\\u0026)[\w.%[\]-]{0,60}?(?:token|secret|passw|key|auth|credential|sig|hmac)[\w.%[\]-]{0,60}=)[^\s"'&\\]+/gi,
  /(hooks\.slack\.com\/services\/|discord\.com\/api\/webhooks\/)[\w/-]+/g,
  /(authorization\\{0,7}["']?[:=] ?\[?\\{0,7}["']?(?:bearer|basic|token|apikey|negotiate) )[\w+/=.~:-]+/gi,
  /(\b(?:[Bb]earer|BEARER|[Bb]asic) )(?![A-Z]?[a-z-]{1,20}(?![\w+/~-])(?!\.\w))[\w+/=.~-]{8,}/g,
  /(\b[Cc]ookie: )[\w-]{1,60}=[^\s"\\]*(?:(?<=;) [^\s"\\]+)*/g,
  // After a hyphen, a capital tells a token from the rest of an object's name.
  new RegExp(
    String.raw`()(?:${wordStartSource}|(?<=-)(?=[\w-]{0,40}[A-Z]))(?:(?:${tokenPrefixSource})[\w.=+-]{10,}|A[KS]IA[A-Z\d]{16}\b)`,
    'g',
  ),
  // Matches a Kubernetes or Talos bootstrap token.
  new RegExp(String.raw`()${wordStartSource}(?<!\.)[a-z\d]{6}\.(?=[a-z]{0,15}\d)[a-z\d]{16}(?![\w-]|\.\w)`, 'g'),
];

const base64Pattern = new RegExp(String.raw`${wordStartSource}(?<![+/])[A-Za-z\d+/]{22,}={0,2}`, 'g');

/** Tells keys from hashes, which have no capitals, and from paths and names, which have long lower-case runs. */
function isBase64Key(text: string): boolean {
  if ((text.length < 40 && !text.endsWith('==')) || !/[A-Z]/.test(text)) return false;
  const words = text.match(/[a-z]+/g) ?? [];
  if (words.length === 0) return false;
  if (text.endsWith('=') ? /[\d+/]|==/.test(text) : /^(?:[A-Za-z]*\d){3}[^/]*$/.test(text)) return true;
  const capitals = text.replace(/[^A-Z]/g, '').length;
  return capitals > text.length / 6 && words.join('').length < 3 * words.length;
}

const quoteSource = String.raw`\\{0,7}["']`;

/** Matches a name and the separator before its value. A vague name such as "key" often precedes non-secrets. */
const secretNamePattern = new RegExp(
  `(?<name>(?<password>${passwordNameSource})|${secretNameSource}|(?<vague>key|signature|session))` +
    String.raw`(?:[_-]?(?:\d|data|value|string|base|hash|id)|_(?!file|path|dir|name|ref|url|type|ttl|expir)[a-z\d]{1,12}(?==))?` +
    `(?<separator> ?= ?|%3D|>|(?:${quoteSource}[ \\]]?)?: {0,8}(?:[|>]-? )?|${quoteSource}, ?(?=${quoteSource})|[ \\t]{2,40}|\\t| (?:is |[0-9] (?=\\S))?)` +
    String.raw`(?:\[(?!hidden\]))?(?<opening>${quoteSource})?`,
  'gi',
);

const maxInspectedChars = 120;
const unquotedValuePattern = new RegExp(String.raw`(?:(?![&;,][\w.-]{1,40}[=:]|</)${unquotedCharSource})*`, 'y');
/** A value may be hidden already: by us, or with the mark of `tabs/secrets.ts`. */
const nonSecretValuePattern =
  /^(?:$|\[hidden|●●●(?:$| hidden)|[{<]|(?:bearer|basic|token) \[hidden|(?:true|false|yes|no|null|nil|none|bearer|basic|\*+)$)/i;
const pathOrObjectPattern = /^(?:\/[a-z]+\/[a-z\d_./-]+|[a-z-]+\/[a-z][a-z\d]*[.-][a-z\d.-]+)$/;
/** These words start an error message, as in "invalid token: expired". */
const errorWordPattern =
  /^(?:expired|required|missing|failed|denied|refused|rejected|unauthorized|unexpected|not?|too|an?|the|invalid|incorrect|wrong|bad|empty|unknown|unable|can(?:not|'t)?|could|must|error|timeout|forbidden|context|dial|rpc|open|read|get|post|permission|server|eof|x509|asn1|http2|[45]\d\d|i\/o|input\/output|(?:net|crypto)\/\w+)$/i;

/** Returns true if a word of at least this length mixes letters and digits. */
const hasRandomWord = (text: string, length: number): boolean =>
  text.split(/[^a-z\d]/i).some((word) => word.length >= length && /\d/.test(word) && /[a-z]/i.test(word));

/** Trailing punctuation belongs to the sentence, not to the value. */
function findUnquotedEnd(text: string, from: number): number {
  unquotedValuePattern.lastIndex = from;
  unquotedValuePattern.test(text);
  let end = unquotedValuePattern.lastIndex;
  while (end > from && ',;:.)]}'.includes(text.charAt(end - 1))) end--;
  return end;
}

/** Each level of quoting doubles the backslashes before a quote and adds one. */
function findClosingQuote(text: string, from: number, opening: string): number {
  const own = opening.length - 1;
  let backslashes = 0;
  for (let at = from; at < text.length; at++) {
    if (text[at] === opening.at(-1) && (backslashes <= own || backslashes % (2 * own + 2) === own)) {
      return at - Math.min(backslashes, own);
    }
    backslashes = text[at] === '\\' ? backslashes + 1 : 0;
  }
  return text.length;
}

const findValueEnd = (text: string, from: number, opening: string | undefined): number =>
  opening === undefined ? findUnquotedEnd(text, from) : findClosingQuote(text, from, opening);

/** A match of `secretNamePattern`, with the text around it. */
interface SecretCandidate {
  readonly name: string;
  readonly isPassword: boolean;
  readonly separator: string;
  readonly isQuoted: boolean;
  readonly value: string;
  readonly before: string;
  /** The value and the text that follows it. */
  readonly after: string;
}

/** After a vague name, only an environment variable or random-looking text is secret. Hex may be a public key ID. */
function isSecretAfterVagueName({ name, before, separator, value }: SecretCandidate): boolean {
  if (separator.trim() === '') return hasRandomWord(value, 14) && /[^\da-f:]/.test(value);
  if (separator === '=' && /^key$/i.test(name) && before.endsWith('_')) return true;
  const isLikeName = /[./-]/.test(value) && !/[A-Z]/.test(value);
  return hasRandomWord(value, isLikeName ? 14 : 8) || /^[A-Z]{10,}$/.test(value);
}

/** A colon may just separate the parts of an error message, but rarely does after a name like `client_secret`. */
function isSecretAfterColon(candidate: SecretCandidate): boolean {
  const { isPassword, isQuoted, value, after } = candidate;
  if (isQuoted) return true;
  if (errorWordPattern.test(value)) return false;
  const isSentence = /^[A-Z]?[a-z'-]{1,20}(?::| (?![\w-]+[:=]))|^[a-z]+(?:ed|ing)\b/.test(after);
  return isPassword || isFieldName(candidate) || !isSentence;
}

/** These follow "password" in a sentence, as in "password mismatch" or "password for bob". */
const proseWordPattern =
  /^(?:[a-z]+(?:ed|ing|tion)|again|auth|before|but|change|check|does|failure|fields?|files?|first|format|found|from|given|hash|here|input|instead|later|length|login|manager|mismatch|only|policy|prompt|reset|secret|sent|shown|that|username|when|which|will|with|without)$/i;

/** Tells "auth_pass" and "clientSecret" from the words of a sentence. */
const isFieldName = ({ name, before }: SecretCandidate): boolean => /[_-]|[a-z][A-Z]/.test(before.slice(-1) + name);

/** A setting such as "neighbor 192.0.2.1 password WORD" ends with its value, or names an account just before. */
function isPasswordSetting(candidate: SecretCandidate): boolean {
  const { name, separator, value, before, after } = candidate;
  // On their own, these are also in sentences such as "second pass complete".
  if (/^(?:pass|passwd|psk)$/i.test(name) && !isFieldName(candidate)) return false;
  if (separator === ' is ' || !/^[a-z\d][^\s`]{3}/i.test(value)) return false;
  if (errorWordPattern.test(value) || proseWordPattern.test(value)) return false;
  const endsStatement = /^;?[ \t\r]*(?:$|\n|\\*["'](?!\w)|\\+[nr])/.test(after.slice(value.length));
  return endsStatement || /\b(?:user(?:name)?|login|neighbor) \S+ $/i.test(before);
}

/** Decides on a word after a space: a flag's value is secret, but in prose, "secret" precedes an object's name. */
function isSecretNextWord(candidate: SecretCandidate): boolean {
  const { name, isPassword, separator, isQuoted, value, before } = candidate;
  // In a usage text, a flag's description follows after a gap.
  if (/(?:^|[\s"'])--?(?:\w[\w-]*)?$/.test(before)) return !value.startsWith('-') && !/^\s\s|\t/.test(separator);
  if (name.toLowerCase() === 'secret') return false;
  // A list may hold a program's arguments, or only the names of fields.
  if (separator.includes(',')) return isPassword && hasRandomWord(value, 6);
  if (!isPassword) return hasRandomWord(value, 10);
  return isQuoted || hasRandomWord(value, 6) || isPasswordSetting(candidate);
}

function isFollowedBySecret(text: string, match: RegExpExecArray): boolean {
  const { name = '', password, vague, separator = '', opening } = match.groups ?? {};
  const from = match.index + match[0].length;
  const after = text.slice(from, from + maxInspectedChars);
  const value = after.slice(0, findValueEnd(after, 0, opening));
  const isPassword = password !== undefined;
  const isQuoted = opening !== undefined;
  const isClosingQuote = isQuoted && /^[\s,)}\]]/.test(value);
  if (isClosingQuote || nonSecretValuePattern.test(value) || (!isPassword && pathOrObjectPattern.test(value)))
    return false;
  const before = text.slice(Math.max(0, match.index - maxInspectedChars / 3), match.index);
  const candidate = { name, isPassword, separator, isQuoted, value, before, after };
  if (vague !== undefined) return isSecretAfterVagueName(candidate);
  if (/=|%3D/i.test(separator)) return true;
  if (separator === '>') return before.endsWith('<');
  return separator.includes(':') ? isSecretAfterColon(candidate) : isSecretNextWord(candidate);
}

function hideNamedValues(text: string): string {
  let result = '';
  let done = 0;
  secretNamePattern.lastIndex = 0;
  for (let match = secretNamePattern.exec(text); match; match = secretNamePattern.exec(text)) {
    if (!isFollowedBySecret(text, match)) continue;
    const { separator = '', opening } = match.groups ?? {};
    // An unquoted JSON value, such as a number, needs quotes once it is hidden, so that the JSON stays valid.
    const [added = ''] = opening === undefined ? (/^\\*"(?= ?:)/.exec(separator) ?? []) : [];
    result += `${text.slice(done, secretNamePattern.lastIndex)}${added}${hiddenSecretText}${added}`;
    done = findValueEnd(text, secretNamePattern.lastIndex, opening);
    secretNamePattern.lastIndex = done;
  }
  return result + text.slice(done);
}

/** Every secret with a name or a format has one of these, and most lines have none. As one pattern, they are far slower. */
const cluePatterns = [
  /pass|pwd|psk|token|secret|credential|auth|key|signature|session|bearer|basic|cookie|hooks|identified|\\u0026/i,
  /[@?&…$]| !!|-u(?:ser)? | -[apPw]|\/bot\d|-BEGIN|LS0t|A[KS]IA|\.[a-z\d]{16}/,
  new RegExp(tokenPrefixSource),
];
const hasClue = (text: string): boolean => cluePatterns.some((pattern) => pattern.test(text));

/** A key in base64 ends with "==", or is long and has a capital. */
const base64CluePattern = /==|[A-Z](?:[A-Za-z\d+/]{19}|(?<=[A-Za-z\d+/]{20}))/;

const hideByFormatOrName = (text: string): string =>
  hideNamedValues(secretPatterns.reduce((rest, shape) => rest.replace(shape, `$1${hiddenSecretText}`), text));

/** Whether `hideSecrets` would hide anything but bare base64, which may as well be an ID or a public key. */
export const hasSecretFormatOrName = (text: string): boolean =>
  hideCommandArguments(text) !== text || (hasClue(text) && hideByFormatOrName(text) !== text);

/** Hides passwords, tokens, keys and arguments, and is idempotent. Use it only on messages, as an ID can look like a key. */
export function hideSecrets(line: string): string {
  const text = hideCommandArguments(line);
  const rest = hasClue(text) ? hideByFormatOrName(text) : text;
  if (!base64CluePattern.test(rest)) return rest;
  return rest.replace(base64Pattern, (text) => (isBase64Key(text) ? hiddenSecretText : text));
}
