import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { createInitialDeployState, getNextDeployStep } from '../../../source/state/deploy/deploy-state.ts';
import { describeDeployStep } from '../../../source/ui/deploy/step-lines.ts';

const source = { getCluster: () => ({ formatStep: formatUnboundStep, endpoints: ['k8s.example.org'] }) };
const address = '192.168.1.101';

it('shows the reboot command that retries a timed-out etcd join, and at the end the one that adds the endpoint', () => {
  const state = {
    ...createInitialDeployState({
      version: 1,
      folder: '/talos',
      name: 'homelab',
      talosconfig: '/config',
      hasNewSecrets: false,
      isAddition: true,
      isPrepared: false,
      machines: [
        {
          address,
          hostname: 'ryzen',
          role: 'controlplane',
          disk: 'sda',
          diskMark: null,
          configuredAt: 1,
          isLeftOut: false,
        },
      ],
      others: [],
      bootstrap: null,
      isFinished: false,
    }),
    observations: {
      [address]: {
        situation: 'member',
        member: { response: 'answers', stage: 'booting', isReady: false, waitsFor: null, etcd: 'timed out' },
      },
    },
  } as const;
  expect(JSON.stringify(describeDeployStep(state, getNextDeployStep(state, 2), 200, source))).toContain(
    'talos-tui reboot ryzen',
  );
  // The command replaces the list, so it must hold the present endpoints too.
  expect(JSON.stringify(describeDeployStep(state, { kind: 'finished' }, 200, source))).toContain(
    `talosctl config endpoint k8s.example.org ${address}`,
  );
});

it('names a failed installation above the question about the bootstrap', () => {
  const common = { role: 'controlplane', disk: 'sda', diskMark: null, configuredAt: 1, isLeftOut: false } as const;
  const failed = '192.168.1.102';
  const state = {
    ...createInitialDeployState({
      version: 1,
      folder: '/talos',
      name: 'homelab',
      talosconfig: '/config',
      hasNewSecrets: true,
      isAddition: false,
      isPrepared: false,
      machines: [
        { ...common, address, hostname: 'ryzen' },
        { ...common, address: failed, hostname: 'intel' },
      ],
      others: [],
      bootstrap: null,
      isFinished: false,
    }),
    observations: {
      [address]: {
        situation: 'member',
        member: { response: 'answers', stage: 'booting', isReady: false, waitsFor: null, etcd: 'waiting' },
      },
      [failed]: { situation: 'returned', member: null },
    },
  } as const;
  expect(describeDeployStep(state, getNextDeployStep(state, 2), 80, source).answer).toEqual({
    mood: 'warning',
    text: 'intel needs attention, but ryzen can start etcd.',
  });
});
