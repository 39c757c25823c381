import { type JsonSchemaNode, listLeafKeys } from '../../source/config/problems.ts';

function settingRow([key, schema]: readonly [string, JsonSchemaNode]): string {
  if (!schema.description) throw new Error(`${key} has no description`);
  const value = JSON.stringify(schema.default) ?? '';
  const usual = ['', '{}', '[]'].includes(value) ? '' : ` (\`${value}\`)`;
  const others = (schema.enum ?? []).filter((one) => one !== schema.default).map((one) => `\`${one}\``);
  const choices = others.length === 0 ? '' : ` ${usual ? 'Other values' : 'Values'}: ${others.join(', ')}.`;
  return `- \`${key}\`${usual}: ${schema.description}${choices}`;
}

/** Every key of config.json. The ranges of numbers are left to the schema and to the error messages. */
export const settingReference = (): string => listLeafKeys().map(settingRow).join('\n');
