/** Somebody counts as looking for this long after the start or a key. In ms. */
const attentionAfterKeyMs = 90_000;
/** The focus counts longer, but not for good, because a terminal keeps it all night. In ms. */
const attentionAfterFocusMs = 300_000;

/** Whether somebody is looking at the screen. Reads that only serve the eye pause while nobody is. */
export interface Attention {
  isWatched(): boolean;
  /** Somebody has pressed a key. */
  wake(): void;
  setFocus(hasFocus: boolean): void;
  stop(): void;
}

export function startAttention(onChange: (isWatched: boolean) => void): Attention {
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
    isWatched: () => isWatched,
    wake: () => extend(attentionAfterKeyMs),
    setFocus: (hasFocus) => (hasFocus ? extend(attentionAfterFocusMs) : set(false)),
    stop: () => clearTimeout(timer),
  };
}
