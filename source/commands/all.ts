import { nodeChanges } from './actions/command.ts';
import { apply, upgradeKubernetes } from './apply/command.ts';
import type { AnyCommand } from './command.ts';
import { completion } from './completion/command.ts';
import { convert } from './convert/command.ts';
import { deploy } from './deploy/command.ts';
import { docs } from './docs/command.ts';
import { extensions } from './extensions/command.ts';
import { health } from './health/command.ts';
import { kubeconfig } from './kubeconfig/command.ts';
import { logs } from './logs/command.ts';
import { nodes } from './nodes/command.ts';
import { replace } from './recovery/command.ts';
import { support } from './support/command.ts';
import { tabCommandList } from './tabs/command.ts';
import { talosconfig } from './talosconfig/command.ts';
import { timeline } from './timeline/command.ts';
import { trust } from './trust/command.ts';
import { upgrade } from './upgrade/command.ts';
import { doctor, drift, etcd, services } from './views/command.ts';

/** The commands appear in the help in this order. */
export const commands: readonly AnyCommand[] = [
  nodes,
  doctor,
  health,
  timeline,
  services,
  drift,
  apply,
  convert,
  etcd,
  logs,
  upgrade,
  upgradeKubernetes,
  extensions,
  kubeconfig,
  support,
  ...nodeChanges,
  replace,
  ...tabCommandList,
  deploy,
  talosconfig,
  trust,
  completion,
  docs,
];
