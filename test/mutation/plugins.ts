import { declareFactoryPlugin, PluginKind } from '@stryker-mutator/api/plugin';
import type { Reporter } from '@stryker-mutator/api/report';
import { mutationGroups } from './groups.ts';
import { inProcessRunner } from './runner.ts';

const groupReporter: Reporter = {
  onMutationTestReportReady({ files }) {
    for (const [name, groups] of Map.groupBy(mutationGroups, (group) => group.name)) {
      const rules = [...new Set(groups.flatMap((group) => group.rules))];
      const all = rules.flatMap((file) => files[file]?.mutants ?? []).filter(({ status }) => status !== 'Ignored');
      if (all.length === 0) continue;
      const dead = all.filter(({ status }) => status === 'Killed' || status === 'Timeout').length;
      const percent = (100 * dead) / all.length;
      process.stdout.write(`${name}: ${dead} of ${all.length} mutants die (${percent.toFixed(1)} %)\n`);
      if (groups.some(({ minPercent }) => percent < minPercent)) process.exitCode = 1;
    }
  },
};

export const strykerPlugins = [
  declareFactoryPlugin(PluginKind.TestRunner, 'in-process', () => inProcessRunner),
  declareFactoryPlugin(PluginKind.Reporter, 'groups', () => groupReporter),
];
