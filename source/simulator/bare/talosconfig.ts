export interface TalosconfigContext {
  readonly name: string;
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  /** In base64, as in the file. */
  readonly ca: string;
}

export interface Talosconfig {
  /** The name of the current context, or empty if there is none. */
  readonly context: string;
  /** Each context retains all its fields as they were written. */
  readonly contexts: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** Text that is not a talosconfig gives an empty one. */
export async function parseTalosconfig(text: string): Promise<Talosconfig> {
  const { parse } = await import('./parse-yaml.ts');
  const value = toRecordOrEmpty(parse(text));
  const contexts = Object.entries(toRecordOrEmpty(value.contexts)).map(
    ([name, fields]) => [name, toRecordOrEmpty(fields)] as const,
  );
  return {
    context: typeof value.context === 'string' ? value.context : '',
    contexts: Object.fromEntries(contexts),
  };
}

export async function stringifyTalosconfig({ context, contexts }: Talosconfig): Promise<string> {
  const { stringify } = await import('./parse-yaml.ts');
  return stringify({ context, contexts }, { indent: 4, lineWidth: 0 });
}

/** Returns the named context, or the current one if no name is given. */
export function findContext({ context, contexts }: Talosconfig, requested: string | null): TalosconfigContext | null {
  const name = requested ?? context;
  const fields = Object.hasOwn(contexts, name) ? contexts[name] : undefined;
  if (fields === undefined) return null;
  const list = (value: unknown) => (Array.isArray(value) ? value.map(String) : []);
  return {
    name,
    endpoints: list(fields.endpoints),
    nodes: list(fields.nodes),
    ca: typeof fields.ca === 'string' ? fields.ca : '',
  };
}

function toRecordOrEmpty(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Record<string, unknown>) : {};
}
