import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { generate } from '../../scripts/generate-schema.ts';
import { defaultConfigValues, isTalosTuiSchema } from '../../source/config/load.ts';
import { listLeafKeys } from '../../source/config/problems.ts';
import { configSchema, keysAllowedWithoutTrust } from '../../source/config/schema.ts';

it("the schema's defaults match those used without a config file", () =>
  expect(configSchema.parse({})).toEqual(defaultConfigValues));

const example = JSON.parse(readFileSync(join(import.meta.dirname, '../../config.json'), 'utf8'));

describe('config.json of this project', () => {
  it('is valid and refers to the talos-tui schema', () => {
    expect(() => configSchema.parse(example)).not.toThrow();
    expect(isTalosTuiSchema(example.$schema)).toBe(true);
  });

  it('contains every default, plus only the three-node homelab', () => {
    const { $schema, nodes, configDirectory, ...defaults } = example;
    expect(defaults).toEqual(configSchema.parse({}));
    expect(nodes).toEqual(['192.168.1.101', '192.168.1.102', '192.168.1.103']);
    expect(configDirectory).toBe('infrastructure/talos');
  });
});

describe('generated files', () => {
  it('are up to date (else: node scripts/generate-schema.ts)', () => {
    expect(
      generate()
        .filter(({ stale }) => stale)
        .map(({ path }) => path),
    ).toEqual([]);
  });

  it('describe every key, and give the unit of every poll interval', () => {
    for (const [key, schema] of listLeafKeys()) {
      expect(schema.description, key).toBeTruthy();
      if (key.startsWith('poll.')) expect(schema.description, key).toMatch(/^Seconds /);
    }
  });
});

describe('isTalosTuiSchema', () => {
  it.each([
    ['./config.schema.json', true],
    ['talos-tui/config.schema.json', true],
    ['https://unpkg.com/talos-tui/config.schema.json', true],
    ['./node_modules/talos-tui/config.schema.json', true],
    ['https://example.org/not-talos-tui/config.schema.json', false],
    ['config.schema.json', false],
    ['https://json.schemastore.org/package.json', false],
    [undefined, false],
    [{}, false],
  ])('%j: %s', (value, ours) => {
    expect(isTalosTuiSchema(value)).toBe(ours);
  });
});

describe('keysAllowedWithoutTrust', () => {
  it('leaves out whatever runs a program, names a machine or a file, or chooses a cluster', () => {
    const free = listLeafKeys()
      .map(([key]) => key)
      .filter((key) => keysAllowedWithoutTrust.some((entry) => key === entry || key.startsWith(`${entry}.`)))
      .filter((key) => !key.startsWith('poll.') && !key.startsWith('logs.'));
    expect(free).toEqual(['$schema', 'contexts', 'readOnly', 'theme', 'mouse', 'upgrade.order']);
  });
});
