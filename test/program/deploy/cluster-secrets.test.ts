import { afterEach, expect, it } from 'vitest';
import type { ClusterSetup } from '../../../source/program/cluster-setup.ts';
import { describeRestoreSecrets, findClusterSecrets } from '../../../source/program/deploy/cluster-secrets.ts';
import { copyOf } from '../../helpers/folders.ts';

const copy = copyOf('plain-patches');
afterEach(copy.remove);

it('a snapshot says whether the folder has the secrets of its cluster', async () => {
  copy.put('talosconfig', 'context: home\ncontexts:\n  home:\n    ca: Q0E=\n');
  const talosconfig = { path: `${copy.top}/talosconfig`, contextName: 'home' };
  const found = {
    settings: { configDirectory: copy.top, talosconfig, jumpHost: null },
  } as unknown as ClusterSetup;
  const sentenceWith = async (authority: string) => {
    copy.put('secrets.yaml', `certs:\n  os:\n    crt: ${authority}\n    key: S0VZ\ntrustdinfo:\n  token: t\n`);
    return describeRestoreSecrets(await findClusterSecrets({ ...found, practiceConfiguration: null }));
  };
  expect(await sentenceWith('Q0E=')).toMatch(/needs the secrets of the cluster: .*secrets\.yaml\. Keep a copy/);
  expect(await sentenceWith('T1RIRVI=')).toMatch(/secrets\.yaml belong to another cluster/);
  expect(describeRestoreSecrets(null)).toContain('none were found');
});
