import { secretStemSource } from './secret-names.ts';
import { hasSecretFormatOrName } from './secrets.ts';

// A value, such as a setting or a cell, is hidden as a whole if a message would hide a part of it.

/** Matches a long base64 text, such as a key or hash, on one or more lines. It is hidden unless it is a certificate. */
const longBase64Pattern = /^\s*[A-Za-z0-9+/_-]{40,}={0,2}(?:\s|$)/;
const base64CertificatePrefix = 'LS0tLS1CRUdJTiBDRVJUSUZJQ0FUR';

/** A certificate may be shown, unless its private key is appended to it. */
function isPublicCertificate(encoded: string): boolean {
  if (!encoded.startsWith(base64CertificatePrefix)) return false;
  try {
    return !atob(encoded).includes('PRIVATE KEY');
  } catch {
    return false;
  }
}

const base64CertificatePattern = new RegExp(String.raw`${base64CertificatePrefix}[A-Za-z\d+/]*`, 'g');
const publicKeyNamePattern = /pub(?:lic)?[ _-]?key/gi;

/** A message loses nothing with a certificate or a public key, but a setting does. */
const withoutPublicParts = (text: string): string =>
  text
    .replace(base64CertificatePattern, (found) => (isPublicCertificate(found) ? 'public' : found))
    .replace(publicKeyNamePattern, 'public');

/** A value is not a sentence like "invalid token: expired", so whatever follows such a name or flag counts. */
const assignmentPattern = new RegExp(
  String.raw`(?:${secretStemSource})[\w.-]{0,60}[=:]\s{0,60}\S|` +
    String.raw`(?:^|[\s"',])--?[\w-]{0,60}(?:${secretStemSource})[\w-]{0,60}["']?[\s,]{1,20}["']?[^\s"',\]-]`,
  'i',
);

export const containsSecret = (text: string): boolean =>
  assignmentPattern.test(text) || hasSecretFormatOrName(withoutPublicParts(text));

/** For free-form data, in which no field says whether a long random value is an ID or a key. */
export const isLikelySecret = (text: string): boolean =>
  containsSecret(text) || (longBase64Pattern.test(text) && !isPublicCertificate(text.trimStart()));

/** A plain hex digest does not count. */
const longWordPattern = /(?<![\w+])(?![0-9a-f]+(?![\w+]))[\w+]{40,}/i;

/** For a value in the wrong place, which may have been pasted from anywhere. */
export const mayQuoteSecret = (text: string): boolean => containsSecret(text) || longWordPattern.test(text);
