import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { planConversion } from '../../../source/domain/convert/plan.ts';
import { applyConversionPlan } from '../../../source/domain/convert/result.ts';
import { findRewriteBlocker, moveFieldsToDocuments } from '../../../source/talosctl/parse/converted-text.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const generated = JSON.parse(
  gunzipSync(readFileSync(new URL('../../fixtures/convert/generated.json.gz', import.meta.url))).toString(),
) as Record<string, Record<string, string>>;

const roles = ['controlplane', 'worker'] as const;

// Before 1.12, GRUB does not take its kernel arguments from the image.
const staying = { 'v1.9': ['install'], 'v1.10': ['install'], 'v1.11': ['install'], 'v1.12': [], 'v1.13': [] };

it.each(Object.entries(staying).flatMap(([version, stays]) => roles.map((role) => ({ version, role, stays }))))(
  'converts the default $role.yaml of gen config for $version, with its comments and examples',
  ({ version, role, stays }) => {
    const text = generated[version]?.[role] ?? '';
    const documents = documentsOf(text);
    const machine = { name: 'ryzen', role, version: 'v1.14.0', files: ['a.yaml'] };
    const [plan] = planConversion([{ file: 'a.yaml', documents }], [machine], null);
    if (!plan) throw new Error('no plan');
    expect(findRewriteBlocker(text)).toBeNull();
    expect(plan.moves.length).toBeGreaterThan(9);
    expect(plan.stays.map(({ subsystem }) => subsystem)).toEqual(stays);
    const after = moveFieldsToDocuments(text, plan);
    expect(documentsOf(after)).toEqual(applyConversionPlan(documents, plan));
    expect(text.match(/# .*\S/g)?.filter((comment) => !after.includes(comment))).toEqual([]);
  },
);
