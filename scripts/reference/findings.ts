import { findingRulesByName } from '../../source/domain/cluster/status/finding-kinds.ts';

export function findingTable(): string {
  const rows = Object.entries(findingRulesByName).map(([name, { health, beforeDown, afterStep, duringRun }]) => [
    `\`${name}\``,
    health,
    beforeDown,
    afterStep,
    duringRun,
  ]);
  const titles = ['kind', 'health', 'before a node goes down', 'after a step', 'during a run'];
  return [titles, titles.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
