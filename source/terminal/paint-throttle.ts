export interface PaintThrottle {
  /** Returns the time until the next paint is allowed, or 0 if it is allowed now. */
  waitMs(): number;
  /** Returns the current minimum time between two paints. */
  intervalMs(): number;
  painted(): void;
  /** Records that the terminal accepted the last paint after a delay. */
  drained(): void;
  keyPressed(): void;
  /** Lets the next paint happen without waiting. */
  hurry(): void;
}

export interface PaintThrottleOptions {
  /** The maximum paint rate while no key is pressed. */
  readonly framesPerSecond: number;
  /** Returns how long the terminal took to respond, or 0 if that is unknown. */
  readonly roundTripMs: () => number;
}

/** A redraw this soon after a key press counts as its echo. */
const keyEchoWindowMs = 200;

/** For this long after a key press or the start, the user is probably waiting for a result, such as a page. */
const activeAfterKeyMs = 3000;
const activeAfterStartMs = 10_000;
const activeIntervalMs = 100;

/** After this long without a key press, the user is assumed to only glance at the screen. */
const idleThresholdMs = 60_000;
const idleIntervalMs = 1000;

/** Paints are spaced by this multiple of the terminal's lag, which leaves time for keys and their echo. */
const terminalLagFactor = 3;

/** This caps the paint interval on a slow terminal, because a screen older than this would be misleading. */
const maxLagIntervalMs = 5000;

export interface PaintConditions {
  readonly sinceKeyMs: number;
  readonly isUserActive: boolean;
  /** The time since the last key press, or since the start. */
  readonly restMs: number;
  readonly framesPerSecond: number;
  /** The terminal's lag: its round trip or the time it needed for the last paint, whichever is longer. */
  readonly lateMs: number;
}

export function getPaintIntervalMs(conditions: PaintConditions): number {
  const { sinceKeyMs, isUserActive, restMs, framesPerSecond, lateMs } = conditions;
  if (sinceKeyMs < keyEchoWindowMs) return 0;
  const lagIntervalMs = Math.min(maxLagIntervalMs, terminalLagFactor * lateMs);
  if (isUserActive) return Math.max(lagIntervalMs, activeIntervalMs);
  return Math.max(lagIntervalMs, 1000 / framesPerSecond, restMs < idleThresholdMs ? 0 : idleIntervalMs);
}

export function createPaintThrottle({ framesPerSecond, roundTripMs }: PaintThrottleOptions): PaintThrottle {
  const now = () => performance.now();
  let paintedAt = Number.NEGATIVE_INFINITY;
  let pressedAt = Number.NEGATIVE_INFINITY;
  const startedAt = now();
  let activeUntil = startedAt + activeAfterStartMs;
  let drainMs = 0;

  const currentIntervalMs = (): number => {
    const at = now();
    return getPaintIntervalMs({
      sinceKeyMs: at - pressedAt,
      isUserActive: at < activeUntil,
      restMs: at - Math.max(pressedAt, startedAt),
      framesPerSecond,
      lateMs: Math.max(roundTripMs(), drainMs),
    });
  };

  return {
    waitMs: () => Math.max(0, paintedAt + currentIntervalMs() - now()),
    intervalMs: currentIntervalMs,
    painted() {
      paintedAt = now();
      drainMs = 0;
    },
    drained() {
      drainMs = now() - paintedAt;
    },
    keyPressed() {
      pressedAt = now();
      activeUntil = Math.max(activeUntil, pressedAt + activeAfterKeyMs);
    },
    hurry() {
      paintedAt = Number.NEGATIVE_INFINITY;
    },
  };
}
