import * as z from 'zod';

/** undefined for what is not JSON. */
export function jsonOrNothing(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

const words = z.string().nullish();

/** A `metav1.Status`, with which the API server explains a failure. */
const statusSchema = z.object({
  message: words,
  details: z.object({ causes: z.array(z.object({ reason: words, message: words })).nullish() }).nullish(),
});

const statusIn = (text: string) => statusSchema.safeParse(jsonOrNothing(text)).data;

/** The server's own words in the text of an answer; empty for none. Not sanitised. */
export const statusMessage = (text: string): string => statusIn(text)?.message ?? '';

/** The words for one kind of cause; null if the answer does not have it. Not sanitised. */
export function statusCause(text: string, reason: 'DisruptionBudget' | 'NamespaceTerminating'): string | null {
  const cause = statusIn(text)?.details?.causes?.find((one) => one.reason === reason);
  return cause ? (cause.message ?? '') : null;
}

/**
 * Whether an admission webhook or policy denied the request. Only the message shows that: they choose the code and the
 * reason themselves (k8s.io/apiserver, pkg/admission/plugin).
 */
export const isAdmissionDenial = (text: string): boolean =>
  /^admission webhook "[^"]*" denied the request|ValidatingAdmissionPolicy '.*denied request: /.test(
    statusMessage(text),
  );

export const isBudgetRefusal = (text: string): boolean => statusCause(text, 'DisruptionBudget') !== null;
