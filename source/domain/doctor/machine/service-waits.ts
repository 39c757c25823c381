import type { StepNode } from '../../advice/steps.ts';
import type { TalosService } from '../../cluster/nodes/node.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import type { Remedy } from '../finding.ts';
import { admitNoCause } from '../remedies/error-cures.ts';

function getMissingFileRemedy(path: string, node: StepNode): Remedy {
  if (path.startsWith('/dev/virtio-ports/')) {
    return {
      next: `The hypervisor provides ${path}. Enable the guest agent in the settings of the VM, then stop and start the VM. On other machines, use an image without this extension.`,
    };
  }
  return /^\/(?:dev|sys|proc)\//.test(path)
    ? {
        next: `A driver creates ${path}. Check that the machine has the device and that ${nameSetting('kernelModules')} lists its module. If the image lacks the module, upgrade to one that has it. On a machine without the device, use an image without this extension.`,
        steps: [{ action: 'upgrade', node }],
      }
    : {
        next: `The service starts once ${path} exists. Check whether the machine config or another service should create it.`,
      };
}

function getDependencyRemedy(id: string, services: readonly TalosService[], node: StepNode): Remedy {
  if (services.some((service) => service.id === id))
    return { next: `The service starts once ${id} is up. Check ${id} first.` };
  return id.startsWith('ext-')
    ? {
        next: `The machine has no service ${id}. Upgrade to an image with that extension.`,
        steps: [{ action: 'upgrade', node }],
      }
    : {
        next: `Talos has not started ${id} yet. Check the kernel log for the boot step that blocks it.`,
      };
}

/** Talos services also wait for these conditions. The most basic one comes first. */
const conditionRemedies: readonly (readonly [words: RegExp, next: string])[] = [
  [/\bvolumes .* to be mounted/, 'The service starts once its volumes are mounted. Check them in the disks tab.'],
  [/\bTPM to be locked/, 'The service starts once every volume with a TPM key is ready. Check them in the disks tab.'],
  [/\bnetwork\b/, 'The node needs an address, a route and a host name. Check them in the network tab.'],
  [/\btime sync/, 'The service starts once the clock is synchronised. Check that the machine can reach a time server.'],
  [
    /\betcd spec/,
    `Talos has found no address for etcd. Check that ${nameSetting('etcdSubnets')} matches an address of the machine.`,
  ],
  [
    /\bapi certificates/,
    'Check the node’s clock, and that it can reach the control planes on port 50001: they issue worker certificates.',
  ],
];

/** Chooses a remedy by what the service is waiting for. A restart would only wait for the same thing. */
export function getWaitingServiceRemedy(
  { id, message }: TalosService,
  services: readonly TalosService[],
  node: StepNode,
): Remedy {
  if (message.includes('extension service config')) {
    return {
      next: `Add an ExtensionServiceConfig named ${id.replace(/^ext-/, '')} to the machine config. If you do not need the extension, use an image without it.`,
    };
  }
  const [, path] = /\bfile "([^"]+)"/.exec(message) ?? [];
  const [, other] = /\bservice "([^"]+)"/.exec(message) ?? [];
  const [, next] = conditionRemedies.find(([pattern]) => pattern.test(message.replace(/"[^"]*"/g, ''))) ?? [];
  if (next !== undefined) return { next };
  if (other !== undefined) return getDependencyRemedy(other, services, node);
  if (path !== undefined) return getMissingFileRemedy(path, node);
  return admitNoCause('The service starts once the condition that it waits for is met.');
}
