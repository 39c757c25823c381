import type { DrainOutcome, WorkloadForecast } from '../../source/domain/forecast/types.ts';

export function workloadWith(name: string, outcome: DrainOutcome, reason: string | null = null): WorkloadForecast {
  return { key: `${outcome === 'lost' ? 'Pod' : 'Deployment'} apps/${name}`, outcome, reason, pods: [] };
}

export const homelabForecast = [
  workloadWith('debug', 'lost', 'no owner'),
  workloadWith('postgres', 'down', 'local volume'),
  workloadWith('frigate', 'down', 'needs its GPU'),
  ...['immich', 'jellyfin', 'grafana', 'paperless', 'vaultwarden'].map((name) =>
    workloadWith(name, 'restarts elsewhere'),
  ),
  workloadWith('coredns', 'keeps running'),
];
