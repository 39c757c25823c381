import path from 'node:path';
import { expandPath, getHostEnv } from '../../config/paths.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import { withUniqueNames } from '../../domain/support/distinct-names.ts';
import {
  type BundleCollector,
  buildBundleFileName,
  canEncryptBundles,
  createBundleCollector,
} from '../../state/support/support-bundle.ts';
import { buildSupportCommand } from '../../talosctl/run-client.ts';
import { formatDisplayPath } from '../../text/file-text.ts';
import type { SupportBundlePlan, SupportBundleRequest, SupportBundleSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';

export function openSupportBundleCollector(
  { client, feed, survey, beforeStop }: Engine,
  stateFolder: string,
): BundleCollector {
  const files = createBundleCollector({
    client,
    channel: feed,
    survey,
    supportFolder: path.join(stateFolder, 'support'),
  });
  // A partly written bundle is deleted before the program exits.
  beforeStop(files.close);
  return files;
}

export function openSupportSource(engine: Engine, { settings, stateFolder }: ClusterSetup): SupportBundleSource {
  const { workingDirectory, homeDirectory } = getHostEnv();
  const files = openSupportBundleCollector(engine, stateFolder);

  function canEncrypt(): boolean | null {
    const { version } = files.getState();
    return version === null ? null : canEncryptBundles(version);
  }

  function plan({ addresses, folder, encrypts, at }: SupportBundleRequest): readonly SupportBundlePlan[] {
    const targetFolder = expandPath(folder.trim(), workingDirectory, homeDirectory);
    const { nodes, endpoint, endpoints } = engine.store.getState();
    const isPlain = canEncrypt() === true && !encrypts;
    const named = addresses.map((address) => {
      const node = nodes.byId[address];
      return { address, name: node ? nodeName(node) : address };
    });
    return withUniqueNames(named).map(({ address, name }) => {
      const file = path.join(targetFolder, buildBundleFileName(name, at, encrypts && canEncrypt() === true));
      const command = {
        program: settings.talosctlPath,
        command: buildSupportCommand(file, isPlain),
        endpoint: endpoint ?? endpoints[0] ?? address,
        node: address,
      };
      return { address, name, file, command };
    });
  }

  return {
    getState: files.getState,
    subscribe: files.subscribe,
    folder: () => formatDisplayPath(path.join(stateFolder, 'support'), homeDirectory),
    canEncrypt,
    plan,
    open: () => void files.open(),
    start(request) {
      const targets = plan(request).map(({ address, name, file }) => ({ address, name, file }));
      void files.start({ targets, encrypts: request.encrypts });
    },
    close: () => void files.close(),
  };
}
