import { expect, it } from 'vitest';
import { createInitialDeployState, getNextDeployStep } from '../../../source/state/deploy/deploy-state.ts';
import { describeDeployStep } from '../../../source/ui/deploy/step-lines.ts';

const address = '192.168.1.101';

it('shows the reboot command that retries a timed-out etcd join', () => {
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
  expect(JSON.stringify(describeDeployStep(state, getNextDeployStep(state, 2), 200))).toContain(
    `talosctl reboot -n ${address} -e ${address}`,
  );
});
