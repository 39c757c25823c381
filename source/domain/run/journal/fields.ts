import * as z from 'zod';

// The journal's schema is the source of its types, so a run has no field that a resume would drop.

export const textsSchema = z.array(z.string());
export const nullableSchemas = { text: z.string().nullable(), yes: z.boolean().nullable() };

export const leaseHolderSchema = z.object({
  identity: z.string(),
  node: z.string(),
  since: z.number(),
  until: z.number(),
});

/** E.g. "target" and "target.version". The members of a union are told apart by their `kind`. */
type FieldPaths<Value, Prefix extends string = ''> = Value extends readonly (infer Item)[]
  ? FieldPaths<Item, Prefix>
  : Value extends object
    ? {
        [Key in keyof Value & string]-?:
          | `${Prefix}${KindOf<Value>}${Key}`
          | FieldPaths<Value[Key], `${Prefix}${KindOf<Value>}${Key}.`>;
      }[keyof Value & string]
    : never;

type KindOf<Value> = Value extends { readonly kind: infer Kind extends string } ? `${Kind}:` : '';

type MissingFields<Type, Schema extends z.ZodType> = Exclude<FieldPaths<Type>, FieldPaths<z.output<Schema>>>;

/** For a type that another topic defines. The schema compiles only if it has all of its fields, even the optional ones. */
export const schemaOf =
  <Type>() =>
  <Schema extends z.ZodType<Type>>(
    schema: Schema & ([MissingFields<Type, Schema>] extends [never] ? unknown : { lacks: MissingFields<Type, Schema> }),
  ): z.ZodType<Type> =>
    schema;

export const warningKeySchema = z.object({ id: z.string(), node: nullableSchemas.text, extent: z.number() });
