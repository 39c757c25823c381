import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseContextNames } from '../../../source/config/talosconfig.ts';
import { readKubernetesReport } from '../../../source/kubernetes/forecast/read-report.ts';
import { openPracticeClusters } from '../../../source/program/practice/practice.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { failureOf } from '../../kubernetes/lab.ts';

describe('a practice cluster', () => {
  it('serves a Kubernetes API until it is removed', async () => {
    const { first, get, remove } = await openPracticeClusters('homelab', ['cordoned:intel']);
    onTestFinished(remove);
    const { practice, openApi } = get(first);
    await Promise.all([openApi(), openApi()]);
    const kubeconfig = readFileSync(join(practice.directory, 'kubeconfig'), 'utf8');
    const read = () =>
      readKubernetesReport(toAccess(kubeconfig, { signal: new AbortController().signal, timeoutMs: 15_000 }));
    const { nodes } = await read();
    expect(nodes.map(({ name, cordoned }) => [name, cordoned])).toEqual([
      ['ryzen', false],
      ['intel', true],
      ['m1mac', false],
    ]);
    remove();
    expect(existsSync(practice.directory)).toBe(false);
    expect((await failureOf(read())).kind).toBe('refused');
    remove();
  });

  it('shares its talosconfig with other practice clusters, which are created on demand', async () => {
    const world = await openPracticeClusters('homelab', []);
    onTestFinished(world.remove);
    const { practice } = world.get('shop');
    const text = readFileSync(practice.talosconfigPath, 'utf8');
    expect(parseContextNames(text)).toEqual(['shop', 'homelab', 'branch']);
    expect(world.get('shop').practice).toBe(practice);
    world.remove();
    expect(existsSync(practice.directory)).toBe(false);
    expect(() => world.get('branch')).toThrow('no such practice cluster');
  });
});
