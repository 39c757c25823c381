import type { Failure, FailureKind } from '../domain/base/failure.ts';

/**
 * An error for the user: `message` says what failed and why, and `hint` says what to do. Stack traces are shown only
 * for other errors, which are bugs, and only with --debug.
 */
export class AppError extends Error {
  readonly kind: FailureKind;
  readonly hint: string | null;

  constructor(kind: FailureKind, message: string, hint: string | null = null, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'AppError';
    this.kind = kind;
    this.hint = hint;
  }

  toFailure(): Failure {
    return { kind: this.kind, message: this.message, hint: this.hint };
  }
}

/** Puts the hint on a separate line. The result is not sanitised. */
export function formatAppError({ message, hint }: AppError): string {
  return `talos-tui: ${message}${hint ? `\n→ ${hint}` : ''}`;
}

/** The shutdown also uses 128+n for signal n. 74 is EX_IOERR in sysexits.h. */
export const exitCodes = { healthy: 0, notHealthy: 1, nothingRead: 2, usage: 64, outputLost: 74 } as const;

export function asAppErrorOrRethrow(error: unknown): AppError {
  if (error instanceof AppError) return error;
  throw error;
}
