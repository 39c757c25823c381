import { contextsView } from './contexts.ts';
import { doctorView } from './doctor.ts';
import { driftView } from './drift/drift.ts';
import { etcdView } from './etcd.ts';
import { extensionsView } from './extensions.ts';
import { timelineView } from './timeline/timeline.ts';
import type { View } from './view.ts';

/** The help lists the views in this order. */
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

/** The row and reading types are erased, because only the view itself needs to know them. */
export const getViewDefinition = (name: ViewName): View<unknown, unknown> => views[name] as View<unknown, unknown>;
