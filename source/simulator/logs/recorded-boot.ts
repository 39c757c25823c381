import type { NodeState } from '../cluster/world-state.ts';
import { getUplinkName } from '../machine/network-links.ts';
import { createDmesgLine, type SimulatedLogLine } from './kernel-lines.ts';

type Origin = Parameters<typeof createDmesgLine>[1];

const says = (controller: string, message: string, fields = ''): readonly [Origin, string] => [
  'talos',
  `${message} {"component": "controller-runtime", "controller": "${controller}"${fields}}`,
];

const assigns = (address: string, link: string) =>
  says('network.AddressSpecController', 'assigned address', `, "address": "${address}", "link": "${link}"`);

const healthCheckError = 'Health check failed: rpc error: code = DeadlineExceeded desc = context deadline exceeded';

/**
 * The warnings and errors of a real boot that went well, in their order, and the addresses that arrived between them
 * (test/fixtures/real-vm/worker-boot-dmesg.txt.gz). Its other lines describe hardware that the simulated machines lack.
 */
export const listRecordedBootMessages = (address: string, link: string): readonly (readonly [Origin, string])[] => [
  ['kern: info', 'tsc: Fast TSC calibration failed'],
  ['kern: warning', 'tsc: Unable to calibrate against PIT'],
  ['kern: warning', 'sr 0:0:0:0: Power-on or device reset occurred'],
  [
    'kern: warning',
    'device-mapper: core: CONFIG_IMA_DISABLE_HTABLE is disabled. Duplicate IMA measurements will not be recorded in the IMA log.',
  ],
  ['talos', 'TPM device is not available, skipping PCR extension'],
  assigns('127.0.0.1/8', 'lo'),
  ['talos', `service[containerd](Running): ${healthCheckError}`],
  ['talos', 'service[containerd](Running): Health check successful'],
  assigns('169.254.116.108/32', 'lo'),
  says(
    'k8s.NodeIPController',
    'no suitable node IP found, please make sure .machine.kubelet.nodeIP filters and pod/service subnets are set up correctly',
  ),
  assigns(`${address}/24`, link),
  ['talos', `service[cri](Running): ${healthCheckError} while waiting for connections to become ready`],
  ['talos', 'service[cri](Running): Health check successful'],
];

export const listRecordedBootLines = (state: NodeState): readonly SimulatedLogLine[] =>
  listRecordedBootMessages(state.node.address, getUplinkName(state)).map(([origin, message], index) =>
    createDmesgLine(state.bootedAt + 500 + index * 290, origin, message),
  );
