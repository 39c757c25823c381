import { describe, expect, it } from 'vitest';
import { buildPowerPreview, previewLines } from '../../../source/commands/actions/preview.ts';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { PowerTask } from '../../../source/domain/power/types.ts';
import { isFactConfigured } from '../../../source/domain/preflight/configured-facts.ts';
import { listOutageFacts } from '../../../source/domain/run/page/question.ts';
import { readHostedContainers, readHostedMachines } from '../../../source/talosctl/parse/hosted.ts';
import { costSummaryLines, summarizePlanCosts, summarizeUpgradeCosts } from '../../../source/views/cost-summary.ts';
import {
  findingsAbout,
  inputOf,
  planTask,
  planUpgradeTo,
  readHostedRecording,
  reboot,
  resetOf,
  rollback,
  shutdown,
  stagedApply,
  summarize,
  type TalosScene,
} from '../../helpers/changing-talos.ts';
import { denied, ok } from '../../helpers/nodes.ts';

const machine = (name: string, powerState = 'running') => ({ kind: 'VirtualMachineConfig', name, powerState });
const container = (name: string) => ({ kind: 'ContainerConfig', name });
const read = {
  configuration: ok(summarize([machine('firewall'), machine('nas'), container('web'), container('crasher')])),
  hostedContainers: ok(readHostedContainers(readHostedRecording('containerstatus'))),
  hostedMachines: ok(readHostedMachines(readHostedRecording('virtualmachinestatus'))),
};

function describeOutage(task: PowerTask, scene: Partial<TalosScene> = {}): string | undefined {
  const plan = planTask(task, { running: 'v1.15.0', read, ...scene });
  const costs = summarizePlanCosts({ kind: 'power', plan, changes: scene.survey?.changes ?? {} });
  return costSummaryLines(costs).find((line) => line.startsWith('down with w-1'));
}

const both = 'down with w-1: virtual machine firewall, container web, maybe other apps (unknown)';

describe('what Talos runs itself', () => {
  it.each<[string, PowerTask, Partial<TalosScene>]>([
    ['a reboot', reboot, {}],
    ['a shutdown', shutdown, {}],
    ['a rollback', rollback, {}],
    ['a reset that keeps the configuration', resetOf('EPHEMERAL'), {}],
    ['an apply with a reboot', stagedApply.task, { survey: stagedApply.surveyOf('staged') }],
  ])('goes down in %s, unless it is off already', (_, task, scene) => {
    expect(describeOutage(task, scene)).toBe(both);
  });

  it('goes down in an upgrade, also on Talos 1.14, which reports no state', () => {
    const configuration = ok(summarize([container('web')]));
    const plan = planUpgradeTo('v1.15.0', {
      running: 'v1.14.9',
      read: { configuration, hostedContainers: loadingState },
    });
    expect(plan.verdict).toBe('ready');
    expect(costSummaryLines(summarizeUpgradeCosts(plan))).toContain(
      'down with w-1: container web, maybe other apps (unknown)',
    );
  });

  it('is lost with the configuration', () => {
    expect(describeOutage(resetOf())).toContain(
      'virtual machine firewall (lost for good), container web (lost for good)',
    );
  });

  it('stays up in an apply without a reboot', () => {
    const survey = stagedApply.surveyOf('trial');
    expect(describeOutage(stagedApply.task, { survey })).toBeUndefined();
    expect(findingsAbout(/firewall/, planTask(stagedApply.task, { running: 'v1.15.0', read, survey }))).toEqual([]);
  });

  it('is taken from the configuration if its state cannot be read', () => {
    expect(describeOutage(reboot, { read: { ...read, hostedMachines: denied } })).toContain(
      'firewall, virtual machine nas,',
    );
  });

  it('is taken from its state if the configuration cannot be read', () => {
    expect(describeOutage(reboot, { read: { ...read, configuration: denied } })).toContain(
      'firewall, container noimage, container web',
    );
  });

  it('stays off if it was started by hand', () => {
    const scene = {
      running: 'v1.15.0',
      read: { ...read, configuration: ok(summarize([machine('firewall', 'stopped')])) },
    };
    expect(describeOutage(reboot, scene)).toContain('virtual machine firewall (stays off)');
    expect(findingsAbout(/firewall/, planTask(reboot, scene))).toEqual([
      'warning: no drain moves what Talos runs on w-1: virtual machine firewall; started by hand, so off after the boot: firewall',
    ]);
  });

  it('is printed beside the forecast of the pods', () => {
    const preview = buildPowerPreview(planTask(reboot, { running: 'v1.15.0', read }), () => 'talosctl reboot');
    const forecast = [{ key: 'Deployment shop/web', outcome: 'down', reason: null, pods: [] }] as const;
    const lines = previewLines(
      { kind: 'reboot', mode: 'default', drain: true },
      { name: 'w-1', address: '' },
      { ...preview, forecast },
    );
    expect(lines.at(-1)).toBe('down with w-1: virtual machine firewall, container web');
  });

  it("is down in a run's question, whether or not the pods are known", () => {
    expect(listOutageFacts([], [], ['container web'])[0]?.items).toEqual(['container web']);
    expect(listOutageFacts(null, [], ['container web'])[0]?.items).toEqual([
      'container web',
      'unknown, because the pods cannot be read',
    ]);
  });

  it('is waited for', () => {
    expect(planTask(reboot, { running: 'v1.15.0', read: { ...read, hostedMachines: loadingState } }).verdict).toBe(
      'reading',
    );
  });
});

it.each<[string, TalosScene, boolean]>([
  ['that has one', { running: 'v1.15.0', read }, true],
  ['that has none', { running: 'v1.15.0' }, false],
  ['that is too old to report them', { running: 'v1.14.9', read }, false],
  ['whose configuration the role may not read', { running: 'v1.15.0', read: { configuration: denied } }, true],
])('decides whether to ask a node %s for its containers', (_, scene, expected) => {
  const { survey, nodes } = inputOf(scene);
  expect(isFactConfigured('hostedContainers', survey, nodes.at(-1) ?? expect.unreachable())).toBe(expected);
});

it('a reboot names a tmpfs volume among its losses, but no volume on a disk', () => {
  const listWarnings = (volumeType: string) => {
    const configuration = ok(summarize([{ kind: 'UserVolumeConfig', name: 'scratch', volumeType }]));
    const { checks } = planTask(reboot, { running: 'v1.15.0', read: { configuration } });
    return checks
      .flatMap(({ findings }) => findings.map(({ reason }) => reason))
      .filter((text) => text.includes('scratch'));
  };
  expect(listWarnings('tmpfs')).toEqual(['w-1 loses the files in its tmpfs volumes: scratch']);
  expect(listWarnings('partition')).toEqual([]);
});
