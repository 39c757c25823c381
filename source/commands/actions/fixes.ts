import type { AdviceStep, StepNode } from '../../domain/advice/steps.ts';

interface Fix {
  readonly subject: 'NODE' | 'ID' | 'NAME';
  /** Completes the prompt "Type NAME to …". */
  readonly purpose: string;
  toStep(target: StepNode, request: { readonly subject: string; readonly isGraceful: boolean }): AdviceStep;
}

/** The steps that have no command of their own. `actionsByName` prints them in this form. */
export const fixesByName = {
  defrag: { subject: 'NODE', purpose: 'defragment its etcd', toStep: (node) => ({ action: 'defragment', node }) },
  disarm: { subject: 'NODE', purpose: 'disarm the alarms', toStep: (node) => ({ action: 'disarm', node }) },
  bootstrap: { subject: 'NODE', purpose: 'start a new cluster', toStep: (node) => ({ action: 'bootstrap', node }) },
  rollback: { subject: 'NODE', purpose: 'roll it back', toStep: (node) => ({ action: 'rollback', node }) },
  'wipe-ephemeral': {
    subject: 'NODE',
    purpose: 'wipe its EPHEMERAL partition',
    toStep: (node, { isGraceful }) => ({ action: 'wipe', node, partition: 'EPHEMERAL', isGraceful }),
  },
  'wipe-etcd': {
    subject: 'NODE',
    purpose: 'wipe its ETCD partition',
    toStep: (node, { isGraceful }) => ({ action: 'wipe', node, partition: 'ETCD', isGraceful }),
  },
  'remove-member': {
    subject: 'ID',
    purpose: 'remove it from etcd',
    toStep: (_, { subject }) => ({ action: 'remove member', memberId: subject }),
  },
  'delete-node': {
    subject: 'NAME',
    purpose: 'delete the Node',
    toStep: ({ name }) => ({ action: 'delete node', name }),
  },
  'out-of-service': {
    subject: 'NODE',
    purpose: 'confirm that it is powered off',
    toStep: (node) => ({ action: 'out of service', node }),
  },
  'in-service': {
    subject: 'NODE',
    purpose: 'put it back in service',
    toStep: (node) => ({ action: 'in service', node }),
  },
  'clean-up': { subject: 'NAME', purpose: 'clean up', toStep: ({ name }) => ({ action: 'clean up', name }) },
} as const satisfies Record<string, Fix>;

export type FixName = keyof typeof fixesByName;

export const fixNames = Object.keys(fixesByName) as readonly FixName[];

export const getFix = (name: FixName): Fix => fixesByName[name];
