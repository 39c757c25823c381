import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

export interface RecordedChange {
  /** In ms since the epoch. */
  readonly at: number;
  readonly type: string;
  readonly object: { readonly kind: string; readonly metadata: { readonly name: string } };
}

let changes: readonly RecordedChange[] | undefined;

export function loadKubeletRecording(): readonly RecordedChange[] {
  changes ??= gunzipSync(readFileSync(join(import.meta.dirname, '..', 'fixtures', 'kubelets', 'upgrade.jsonl.gz')))
    .toString()
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .map((change) => ({ ...change, at: Math.round(change.at * 1000) }));
  return changes;
}

/** @param time - e.g. "14:05:30", in UTC on the day of the recording */
export const atRecordedTime = (time: string): number => Date.parse(`2026-12-30T${time}Z`);
