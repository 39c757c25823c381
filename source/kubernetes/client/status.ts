import * as z from 'zod';
import { parseJsonOrUndefined } from '../../domain/base/parse-json.ts';

const optionalStringSchema = z.string().nullish();

/** The API server explains a failure with this object (`metav1.Status`). */
const statusSchema = z.object({
  message: optionalStringSchema,
  details: z
    .object({ causes: z.array(z.object({ reason: optionalStringSchema, message: optionalStringSchema })).nullish() })
    .nullish(),
});

const parseStatus = (text: string) => statusSchema.safeParse(parseJsonOrUndefined(text)).data;

/** Returns the server's message from a response body, or "" if there is none. It is not sanitised. */
export const getStatusMessage = (text: string): string => parseStatus(text)?.message ?? '';

/** Returns the message for one kind of cause, or null if the response lacks that cause. It is not sanitised. */
export function getStatusCauseMessage(
  text: string,
  reason: 'DisruptionBudget' | 'NamespaceTerminating',
): string | null {
  const cause = parseStatus(text)?.details?.causes?.find((candidate) => candidate.reason === reason);
  return cause ? (cause.message ?? '') : null;
}

/**
 * Detects a denial by an admission webhook or policy from the message alone, because these choose their own status code
 * and reason (k8s.io/apiserver, pkg/admission/plugin).
 */
export const isAdmissionDenial = (text: string): boolean =>
  /^admission webhook "[^"]*" denied the request|ValidatingAdmissionPolicy '.*denied request: /.test(
    getStatusMessage(text),
  );

export const isBudgetRefusal = (text: string): boolean => getStatusCauseMessage(text, 'DisruptionBudget') !== null;
