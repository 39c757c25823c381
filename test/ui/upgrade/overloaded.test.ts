import { expect, it, onTestFinished, vi } from 'vitest';
import { measureUpgrade } from '../../helpers/measure-upgrade.ts';

it('the wizard upgrades three overloaded nodes within the budget, with no key but the confirmations', async () => {
  // The jitter of retries would change the count from run to run.
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.5);
  onTestFinished(() => random.mockRestore());
  const { state, figures, calls } = await measureUpgrade({ faults: [{ name: 'overloaded', node: null }], seed: 2 });
  expect(figures).toMatchObject({ pauses: [], wasQuorumLost: false });
  expect(state).toMatchObject({ outcome: 'complete', finalProblems: [] });
  expect(Math.min(...Object.values(figures.failedHealthChecks))).toBeGreaterThan(0);
  expect(figures.total).toBeLessThanOrEqual(700);
  expect(figures.callsByCheck).toHaveLength(3);
  expect(Math.max(...figures.callsByCheck)).toBeLessThanOrEqual(25);
  expect(figures.maxPerMinuteOfPull).toBeLessThanOrEqual(12);
  expect(figures.maxPerMinuteOfQuestion).toBeLessThanOrEqual(12);
  expect(Math.max(...Object.values(figures.shareByEndpoint))).toBeLessThanOrEqual(0.5);
  expect(calls.filter(({ command }) => command[0] === 'kubeconfig')).toHaveLength(1);
});
