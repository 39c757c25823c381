/** This marker replaces each template expression. */
const maskMarker = 'TALOSTUIMASK';

export const isMasked = (value: unknown): boolean => typeof value === 'string' && value.includes(maskMarker);

/** Masks a template's expressions so that it parses as YAML. Returns null if it has conditions or loops. */
export function maskTemplate(text: string) {
  const plain = text.replace(/^[ \t]*\{(?:#[\s\S]*?#|%-?\s*set\b[^\n]*?%)\}[ \t]*$/gm, '');
  if (/\{[%#]|\{\{-?\s*(?:if|else|end|range|with|define|block|template|include)\b/.test(plain)) return null;
  const expressions: string[] = [];
  const masked = plain.replace(
    /\{\{[\s\S]*?\}\}/g,
    (expression) => `${maskMarker}${expressions.push(expression) - 1}X`,
  );
  return {
    text: masked,
    unmask: (result: string): string =>
      result.replace(new RegExp(`${maskMarker}(\\d+)X`, 'g'), (_, index: string) => expressions[Number(index)] ?? ''),
  };
}
