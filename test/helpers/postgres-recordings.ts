import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isPlainObject } from '../../source/domain/base/plain-object.ts';

export interface RecordedObject {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

export interface RecordedMoment {
  /** The time since the recording began. */
  readonly seconds: number;
  /** An object that has not changed since the moment before is the same object. */
  readonly objects: readonly RecordedObject[];
  /** What the database's client measured at this moment, e.g. "writes fail". */
  readonly seen: string | null;
}

interface Change {
  readonly t: number;
  readonly put?: string;
  readonly object?: RecordedObject;
  readonly patch?: string;
  readonly merge?: unknown;
  readonly delete?: string;
  readonly seen?: string;
}

const readFixture = (file: string): string =>
  readFileSync(join(import.meta.dirname, '..', 'fixtures', 'postgres', file), 'utf8');

/** @param name - a .json file in test/fixtures/postgres, without its ending, e.g. "healthy" */
export const loadPostgresRecording = (name: string): readonly RecordedObject[] =>
  JSON.parse(readFixture(`${name}.json`));

/** Follows RFC 7386. */
function applyMergePatch(target: unknown, patch: unknown): unknown {
  if (!isPlainObject(patch)) return patch;
  const result: Record<string, unknown> = isPlainObject(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete result[name];
    else result[name] = applyMergePatch(result[name], value);
  }
  return result;
}

/** Yields all objects once for each time at which something changed or the client measured something. */
export function* replayPostgresRecording(name: 'drain-and-switchover' | 'failover'): Generator<RecordedMoment> {
  const lines = readFixture(`${name}.jsonl`).trim().split('\n');
  const changes = lines.map((line): Change => JSON.parse(line));
  const objects = new Map<string, unknown>();
  for (const [seconds, together] of Map.groupBy(changes, ({ t }) => t)) {
    for (const change of together) {
      if (change.put) objects.set(change.put, change.object);
      if (change.patch) objects.set(change.patch, applyMergePatch(objects.get(change.patch), change.merge));
      if (change.delete) objects.delete(change.delete);
    }
    const seen = together.find((change) => change.seen)?.seen ?? null;
    yield { seconds, objects: [...objects.values()] as RecordedObject[], seen };
  }
}

/** What an instance sent for /pg/status in the state of "replica-not-streaming". shop-3 is the primary. */
export const loadInstanceStatus = (pod: string): Readonly<Record<string, unknown>> =>
  JSON.parse(readFixture('instance-status.json'))[pod];
