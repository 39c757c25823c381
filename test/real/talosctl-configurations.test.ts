import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import { buildDefaultChoices } from '../../source/domain/deploy/choices.ts';
import { getConfigFacts } from '../../source/domain/drift/configuration-facts.ts';
import { builtInReleases } from '../../source/domain/talos/releases.ts';
import { planDeployFiles, writePlannedFiles } from '../../source/folder/deploy-files.ts';
import { generateSecrets, withRenderedConfig } from '../../source/folder/render-machine.ts';
import {
  buildConfigFromFolder,
  type ProposedConfig,
  type UnreadyStatus,
} from '../../source/state/apply/from-folder.ts';
import { buildConfigForUpgrade } from '../../source/state/apply/from-upgrade.ts';
import { validateConfiguration } from '../../source/talosctl/validate-configuration.ts';
import { documentsOf, publicKeyOf } from '../helpers/configurations.ts';
import { machineOf } from '../helpers/machines.ts';
import { makeNode } from '../helpers/nodes.ts';
import { removeSandboxes } from '../helpers/sandbox.ts';
import { lacksTalosctl } from './helpers/programs.ts';
import { openTalosctl } from './helpers/talosctl.ts';

afterAll(removeSandboxes);

const address = '192.168.1.101';
const virtualAddress = '192.168.1.100';
const version = { talosVersion: 'v1.12.6', architecture: 'amd64', platform: 'metal' };
const node = makeNode(address, { hostname: 'control-1', version, kubernetesVersion: 'v1.33.5' });

/** Renders a control plane and a worker as `deploy` does. */
async function deploy(contract: string, secrets: string, network: 'dhcp' | 'static', running: string | null = null) {
  const { sandbox, tools } = openTalosctl();
  const folder = sandbox.workingDirectory;
  const machines = [address, '192.168.1.102'].map((one) => machineOf({ address: one, talos: version.talosVersion }));
  const defaults = buildDefaultChoices(machines, builtInReleases);
  const virtual = network === 'static' && { isVirtual: true, endpoint: virtualAddress };
  const choices = {
    cluster: { ...defaults.cluster, ...virtual, contract, kubernetes: 'v1.33.5' },
    machines: defaults.machines.map((machine) => ({ ...machine, network })),
  };
  sandbox.put('work/secrets.yaml', secrets);
  await writePlannedFiles(
    folder,
    await planDeployFiles(folder, choices, machines, { factory: 'factory.invalid', running: null }),
  );
  const [controlPlane = '', worker = ''] = await Promise.all(
    choices.machines.map((machine) =>
      withRenderedConfig(folder, machine, tools, (file) => readFile(file, 'utf8'), running),
    ),
  );
  return { controlPlane, worker };
}

function toCurrent(kept: string) {
  const config = { documents: documentsOf(kept), updatedAt: 0 };
  return { kept, active: config, disk: config };
}

function textOf(proposed: ProposedConfig | UnreadyStatus): string {
  if ('text' in proposed) return proposed.text;
  throw new Error(JSON.stringify(proposed));
}

function apply(current: string, wanted: string, removes: boolean): string {
  const documents = documentsOf(wanted);
  const entries = { [address]: { ...getConfigFacts(documents), file: 'control-1.yaml', documents } };
  const folder = { kind: 'matched', entries, ambiguous: {}, unmatched: [] } as const;
  const task = { kubernetes: false, removes };
  return textOf(
    buildConfigFromFolder({ folder, node, current: toCurrent(current), task, publicKeyOf }, formatUnboundStep),
  );
}

const validate = (text: string) => validateConfiguration(text, 'metal', openTalosctl().tools);

// From 1.12 on, the network has documents of its own.
describe.skipIf(lacksTalosctl).each(['v1.11', 'v1.12'])(
  'the real talosctl, with configurations for %s,',
  (contract) => {
    let dhcp: Awaited<ReturnType<typeof deploy>>;
    let fixed: typeof dhcp;
    beforeAll(async () => {
      const { tools } = openTalosctl();
      dhcp = await deploy(contract, await generateSecrets(contract, null, tools), 'dhcp');
      // These machines join the first ones, and take their secrets.
      fixed = await deploy(
        contract,
        await generateSecrets(contract, dhcp.controlPlane, tools),
        'static',
        dhcp.controlPlane,
      );
    });

    it('validates what deploy makes for a new cluster, and for machines that join it', async () => {
      expect(fixed.controlPlane).toContain(`${address}/24`);
      expect(fixed.worker).toContain('type: worker');
      for (const text of [dhcp, fixed].flatMap(Object.values)) expect(await validate(text)).toEqual([]);
    });

    it('validates what apply makes when it adds and removes settings', async () => {
      const added = apply(dhcp.controlPlane, fixed.controlPlane, false);
      const removed = apply(added, dhcp.controlPlane, true);
      expect([added, removed].map((text) => text.includes(`${address}/24`))).toEqual([true, false]);
      expect([await validate(added), await validate(removed)]).toEqual([[], []]);
    });

    it('validates what an upgrade of Kubernetes applies', async () => {
      const text = textOf(
        buildConfigForUpgrade(
          { to: 'v1.34.1' },
          node,
          toCurrent(dhcp.controlPlane),
          builtInReleases,
          formatUnboundStep,
        ),
      );
      expect(text).toContain('kube-apiserver:v1.34.1');
      expect(await validate(text)).toEqual([]);
    });

    it('refuses a misspelled field', async () => {
      expect(await validate(dhcp.worker.replace('wipe:', 'whipe:'))).toMatchObject([
        { reason: expect.stringContaining('whipe'), isUnknown: true },
      ]);
    });
  },
);
