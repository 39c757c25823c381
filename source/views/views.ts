import { contextsView } from './contexts.ts';
import { doctorView } from './doctor.ts';
import { driftView } from './drift/drift.ts';
import { etcdView } from './etcd.ts';
import { extensionsView } from './extensions.ts';
import { timelineView } from './timeline/timeline.ts';
import type { View } from './view.ts';

/** The pages about the cluster, in the order of the help. */
export const views = {
  doctor: doctorView,
  timeline: timelineView,
  etcd: etcdView,
  drift: driftView,
  extensions: extensionsView,
  contexts: contextsView,
} as const;

export type ViewName = keyof typeof views;
export const viewNames = Object.keys(views) as readonly ViewName[];

/** A view whose rows and readings only it knows. */
export const viewOf = (name: ViewName): View<unknown, unknown> => views[name] as View<unknown, unknown>;
