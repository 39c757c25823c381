import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Scenario, SimulatedNode } from '../../../source/simulator/cluster/scenario.ts';
import type { RunPractice } from '../../helpers/run-practice.ts';
import { buildScenario } from '../cluster.ts';
import { type ChangeStory, type FolderEdit, listTargets, nodeWithoutUserDisk } from './story.ts';

export const editedSysctl = 'fs.file-max';

/** The files differ from the nodes only in the story's edits. */
export function buildChangeScenario(story: ChangeStory): Partial<Scenario> {
  const { edits = [], reset } = story.change;
  const scenario = buildScenario(story);
  function prepare(node: SimulatedNode): SimulatedNode {
    const inFolder = {
      ...(edits.includes('sysctl') && { sysctls: { ...node.sysctls, [editedSysctl]: '900000' } }),
      ...(edits.includes('boot setting') && { features: { diskQuotaSupport: !story.hasDocuments } }),
    };
    const userDisks = node.hostname === nodeWithoutUserDisk ? [] : ['sdb'];
    const disks = reset?.hasSecondDisk ? { userDisks: [], ephemeralDisk: 'sdb' } : { userDisks };
    return { ...node, inFolder, installation: { ...node.installation, ...disks, hasUuids: true } };
  }
  return { ...scenario, nodes: (scenario.nodes ?? []).map(prepare) };
}

const addDocument = (text: string, lines: readonly string[]): string =>
  `${text}${['---', 'apiVersion: v1alpha1', ...lines].join('\n')}\n`;

const addFile = (text: string, op: string): string =>
  text.replace(
    /^machine:.*\n( +)/m,
    `$&files: [{op: ${op}, path: /var/etc/motd, content: hello, permissions: 420}]\n$1`,
  );

const textEdits: Partial<Record<FolderEdit, (text: string) => string>> = {
  'new file': (text) => addFile(text, 'create'),
  'overwritten file': (text) => addFile(text, 'overwrite'),
  installation: (text) => text.replace('wipe: false', 'wipe: true'),
  password: (text) =>
    addDocument(text, ['kind: RegistryAuthConfig', 'name: ghcr.io', 'username: me', 'password: FAKE-SECRET-registry']),
  address: (text) => addDocument(text, ['kind: LinkConfig', 'name: eth0', 'addresses:', '  - address: 192.0.2.9/24']),
};

const getFolder = ({ sandbox }: RunPractice): string => join(sandbox.workingDirectory, 'talos');

function editFiles(lab: RunPractice, story: ChangeStory, edit: (text: string) => string): void {
  for (const name of listTargets(story)) {
    const file = join(getFolder(lab), `${name}.yaml`);
    writeFileSync(file, edit(readFileSync(file, 'utf8')));
  }
}

export function writeFolder(lab: RunPractice, story: ChangeStory): void {
  cpSync(join(lab.practice.directory, 'configuration'), getFolder(lab), { recursive: true });
  for (const edit of story.change.edits ?? []) editFiles(lab, story, textEdits[edit] ?? String);
}

export function raiseSysctl(lab: RunPractice, story: ChangeStory): void {
  editFiles(lab, story, (text) => text.replace(/(?<=fs\.file-max: ")\d+/, (value) => String(Number(value) + 1)));
}
