import { expect, it } from 'vitest';
import { findIdMatcher, parseSelection } from '../../../source/domain/logs/container-selection.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const scenario = { ...createHomelabScenario(start), hasVaryingLoad: true };

it.each(['ds/kube-proxy', 'deploy/web'])(
  '%s matches a pod of a practice cluster without applications',
  async (text) => {
    const { stdout } = await simulate('containers -k -n 192.168.1.101', { scenario });
    expect(findIdMatcher(parseSelection(text), stdout.split(/\s+/))).toBeDefined();
  },
);
