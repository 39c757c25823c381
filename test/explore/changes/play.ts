import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import type { NodeState } from '../../../source/simulator/cluster/world-state.ts';
import { canary } from '../../helpers/canary.ts';
import { computer } from '../../helpers/computer.ts';
import type { RunPractice } from '../../helpers/run-practice.ts';
import { openCluster } from '../cluster.ts';
import type { Command, Console } from '../consoles.ts';
import { playInCluster } from '../play.ts';
import type { StoryRecord } from '../record.ts';
import type { RulesOf } from '../verdicts.ts';
import { openChangeConsole } from './console.ts';
import { buildChangeScenario, raiseSysctl, writeFolder } from './folder.ts';
import { type ChangeStory, isDoomed } from './story.ts';

export interface ChangeRecord extends StoryRecord {
  readonly story: ChangeStory;
  /** The command lines and the files that have had a secret in them. */
  readonly leaks: readonly string[];
}

export type ChangeRules = RulesOf<ChangeRecord>;

export const listNodeStates = ({ scenario, actions }: StoryRecord, at: number): readonly NodeState[] =>
  getWorldAt(scenario, actions, at).nodes;

export const getNodeState = (record: StoryRecord, at: number, address: string): NodeState =>
  listNodeStates(record, at).find(({ node }) => node.address === address) as NodeState;

const listLeakingFiles = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((file) => canary.test(readFileSync(file, 'utf8')));

function listLeaks({ sandbox }: RunPractice): readonly string[] {
  const pids = computer.findProcesses((words) => canary.test(words.join(' ')));
  return [...pids.map((pid) => `process ${pid}`), ...listLeakingFiles(sandbox.temporary)];
}

export async function playChangeStory(given: ChangeStory): Promise<ChangeRecord> {
  const story = { ...given, isDoomed: isDoomed(given) };
  const { flaw, keepsEditing } = story.change;
  const lab = await openCluster(story, buildChangeScenario(story));
  if (flaw) lab.practice.applyFault(flaw);
  if (story.task === 'apply') writeFolder(lab, story);
  const leaks: string[] = [];
  function open(command: Command): Console {
    const own = openChangeConsole(lab, story, command);
    return {
      ...own,
      read() {
        leaks.push(...listLeaks(lab));
        return own.read();
      },
      type(word) {
        if (keepsEditing) raiseSysctl(lab, story);
        return own.type(word);
      },
    };
  }
  const record = await playInCluster(story, lab, (_lab, _story, command) => open(command));
  leaks.push(...record.calls.filter((call) => canary.test(call)), ...listLeakingFiles(lab.stateFolder));
  return { ...record, story, leaks };
}
