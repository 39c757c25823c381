/** These repeat `domain/base/duration.ts`, because the simulator must not import the rules that it is used to test. */
export const secondMs = 1000;
export const minuteMs = 60 * secondMs;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;
