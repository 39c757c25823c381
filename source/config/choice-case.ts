import { getChildSchema, getConfigJsonSchema, type JsonSchemaNode } from './problems.ts';

/** Returns the content of a config.json with every choice in the schema's letter case, e.g. "auto" for "AUTO". */
export function normalizeChoices(value: unknown, schema: JsonSchemaNode = getConfigJsonSchema()): unknown {
  if (schema.anyOf) return schema.anyOf.reduce((result, variant) => normalizeChoices(result, variant), value);
  if (typeof value === 'string')
    return schema.enum?.find((candidate) => candidate.toLowerCase() === value.toLowerCase()) ?? value;
  if (typeof value !== 'object' || value === null) return value;
  const normalizeChild = (child: unknown, step: PropertyKey): unknown => {
    const childSchema = getChildSchema(schema, step);
    return childSchema ? normalizeChoices(child, childSchema) : child;
  };
  if (Array.isArray(value)) return value.map(normalizeChild);
  return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, normalizeChild(child, key)]));
}
