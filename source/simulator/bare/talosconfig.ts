/** One context of a talosconfig. */
export interface Context {
  readonly name: string;
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  /** As it stands there, in base64. */
  readonly ca: string;
}

export interface Talosconfig {
  /** The current one; empty where there is none. */
  readonly context: string;
  /** Each with all of its fields, as it was written. */
  readonly contexts: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** Reads the text of a talosconfig; one that is no such file is empty. */
export async function parseTalosconfig(text: string): Promise<Talosconfig> {
  const { parse } = await import('./parse-yaml.ts');
  const value = objectOf(parse(text));
  const contexts = Object.entries(objectOf(value.contexts)).map(([name, fields]) => [name, objectOf(fields)] as const);
  return {
    context: typeof value.context === 'string' ? value.context : '',
    contexts: Object.fromEntries(contexts),
  };
}

export async function talosconfigText({ context, contexts }: Talosconfig): Promise<string> {
  const { stringify } = await import('./parse-yaml.ts');
  return stringify({ context, contexts }, { indent: 4, lineWidth: 0 });
}

/** The context of this name, or the current one. */
export function contextOf({ context, contexts }: Talosconfig, wanted: string | null): Context | null {
  const name = wanted ?? context;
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

function objectOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Record<string, unknown>) : {};
}
