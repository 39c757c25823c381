import { beforeEach } from 'vitest';
import { closeLabs } from '../lab.ts';
import { closeRunPractices } from '../run-practice.ts';
import { startSimulation } from './computer.ts';

// Each test in test/scenarios has a simulated computer of its own.
beforeEach(() => {
  const stop = startSimulation();
  return () => closeRunPractices().then(closeLabs).finally(stop);
});
