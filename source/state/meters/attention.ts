/** The user is assumed to be watching for this long after start-up or a key press. */
const attentionAfterKeyMs = 90_000;
/** The same after the terminal gains focus. This expires too, because a terminal can keep the focus all night. */
const attentionAfterFocusMs = 300_000;

/** Tracks whether the user is watching the screen. Reads that are only for display pause while nobody is. */
export function startAttentionTracker(onChange: (isWatched: boolean) => void) {
  let isWatched = true;
  let endsAt = 0;
  let timer: NodeJS.Timeout | undefined;

  function set(value: boolean): void {
    if (value === isWatched) return;
    isWatched = value;
    onChange(value);
  }

  function extend(ms: number): void {
    if (isWatched && performance.now() + ms < endsAt) return;
    endsAt = performance.now() + ms;
    clearTimeout(timer);
    timer = setTimeout(() => set(false), ms).unref();
    set(true);
  }

  extend(attentionAfterKeyMs);
  return {
    isWatched: (): boolean => isWatched,
    /** Call this when the user presses a key. */
    wake: (): void => extend(attentionAfterKeyMs),
    setFocus: (hasFocus: boolean): void => (hasFocus ? extend(attentionAfterFocusMs) : set(false)),
    stop: (): void => clearTimeout(timer),
  };
}
