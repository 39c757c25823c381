import { isPlainObject } from '../../base/plain-object.ts';

/** This is thrown if a Kubernetes object does not have the shape that its operator documents. */
export class ObjectShapeError extends Error {}

/**
 * Reads a field of a Kubernetes object. Go omits empty values, so a missing field reads as empty. Every method throws
 * `ObjectShapeError` if the value has the wrong type.
 */
export class ObjectField {
  readonly #value: unknown;
  readonly #path: string;

  constructor(value: unknown, path = '') {
    this.#value = value ?? null;
    this.#path = path;
  }

  /** Returns the field at a dotted path, e.g. "spec.nodeID". */
  at(path: string): ObjectField {
    return path.split('.').reduce<ObjectField>((field, name) => field.key(name), this);
  }

  /** Returns a direct child. Use this for names that contain dots, such as label names. */
  key(name: string): ObjectField {
    return new ObjectField(this.#fields()[name], `${this.#path}.${name}`);
  }

  /** @throws ObjectShapeError if the value is missing or empty */
  required(): ObjectField {
    if (this.#value === null || this.#value === '') throw new ObjectShapeError(`${this.#path} is missing`);
    return this;
  }

  exists(): boolean {
    return this.#value !== null;
  }

  text(): string {
    const value = this.#value ?? '';
    return typeof value === 'string' ? value : this.#expected('a string');
  }

  number(fallback = 0): number {
    const value = this.#value ?? fallback;
    return typeof value === 'number' ? value : this.#expected('a number');
  }

  flag(fallback = false): boolean {
    const value = this.#value ?? fallback;
    return typeof value === 'boolean' ? value : this.#expected('a boolean');
  }

  /** Returns `fallback` if the value is missing or empty. */
  oneOf<const T extends string>(known: readonly T[], fallback: T): T {
    const value = this.text() || fallback;
    const match = known.find((item) => item === value);
    if (match === undefined) throw new ObjectShapeError(`${this.#path} has the unknown value "${value}"`);
    return match;
  }

  items(): readonly ObjectField[] {
    const value = this.#value ?? [];
    if (!Array.isArray(value)) return this.#expected('a list');
    return value.map((item, index) => new ObjectField(item, `${this.#path}[${index}]`));
  }

  entries(): readonly (readonly [string, ObjectField])[] {
    return Object.keys(this.#fields()).map((name) => [name, this.key(name)]);
  }

  #fields() {
    const value = this.#value ?? {};
    return isPlainObject(value) ? value : this.#expected('an object');
  }

  #expected(type: string): never {
    throw new ObjectShapeError(`${this.#path || 'an item'} is not ${type}`);
  }
}

export function getObjectNames(object: ObjectField) {
  const namespace = object.at('metadata.namespace').text();
  const name = object.at('metadata.name').required().text();
  return { namespace, name, id: `${namespace}/${name}` };
}

/** Returns "True", "False" or "Unknown", or an empty string if the object has no such condition. */
export function getConditionStatus(object: ObjectField, type: string, path = 'status.conditions'): string {
  const all = object.at(path).items();
  const match = all.find((condition) => condition.at('type').text() === type);
  return match?.at('status').text() ?? '';
}
