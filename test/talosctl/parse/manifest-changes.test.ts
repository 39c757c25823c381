import { describe, expect, it } from 'vitest';
import { parseManifestChanges } from '../../../source/talosctl/parse/manifest-changes.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { simulate } from '../../helpers/simulate.ts';

const none = { created: [], changed: [], deleted: [], unknown: [] };
const read = (...lines: readonly string[]) => parseManifestChanges(['updating manifests', ...lines].join('\r\n'));

describe('the manifest changes of upgrade-k8s', () => {
  it('include the deletions of a real dry run', () => {
    const [recording] = readRecordings('v1.13.3', 'real-manifests-pruned');
    expect(parseManifestChanges(recording?.stdout ?? '')).toEqual({
      ...none,
      deleted: ['Namespace/storage', 'Secret/kube-system/keys'],
    });
  });

  it('are the same in a real dry run and in the run after it', () => {
    const [, preview, run] = readRecordings('v1.13.3', 'real-manifests-pruned');
    const deleted = [
      'ClusterRole/system:old',
      'ConfigMap/kube-system/handed-over',
      'Namespace/storage',
      'Secret/kube-system/keys',
    ];
    for (const recording of [preview, run])
      expect(parseManifestChanges(recording?.stdout ?? '')?.deleted.toSorted()).toEqual(deleted);
    expect(parseManifestChanges(preview?.stdout ?? '')?.unknown).toEqual([]);
  });

  it('exclude diff lines, which may contain secrets', () => {
    const diff = ['--- a/v1.Secret/a/b', '@@ -1,4 +1,4 @@', ' data:', '   id: YQ==', '-  key: b2xk', ' type: Opaque'];
    expect(read(' < configured Secret/a/b', ...diff, ' < created ClusterRole/system:a b')).toEqual({
      ...none,
      changed: ['Secret/a/b'],
      created: ['ClusterRole/system:a b'],
    });
  });

  it('list every unrecognized line, even right after a diff', () => {
    const lines = ['-a: b', ' < Removed Job/a/b', '-a: b', ' Pruned Job/a/c', '   key: b2xk', 'would delete 3 objects'];
    expect(read(...lines)?.unknown).toEqual(['< Removed Job/a/b', 'Pruned Job/a/c', 'would delete 3 objects']);
  });

  it('are read for nodes before Talos 1.13', () => {
    const changed = [' > processing manifest DaemonSet/kube-proxy', '-  image: a', ' < dry run, change skipped'];
    expect(read(...changed, ' > processing manifest Service/kube-dns', ' < no changes')).toEqual({
      ...none,
      changed: ['DaemonSet/kube-proxy'],
    });
  });

  it("are printed by the practice cluster in talosctl's format", async () => {
    const run = async (flags: string) =>
      (await simulate(`upgrade-k8s -n 192.168.1.101 --to 1.34.1 ${flags}`.trim())).stdout;
    const preview = await run('--dry-run');
    expect(preview).toMatch(/\(dry run\)\n < Pruned ConfigMap\/\S+\n--- a\/v1\.ConfigMap\//);
    expect(parseManifestChanges(preview)?.unknown).toEqual([]);
    expect(await run('')).toContain('\n < deleted ConfigMap/');
    expect(parseManifestChanges(await run('--manifests-no-prune'))?.deleted).toEqual([]);
  });
});
