import { appsView } from './apps.ts';
import { contextsView } from './contexts.ts';
import { doctorView } from './doctor.ts';
import { driftView } from './drift/drift.ts';
import { etcdView } from './etcd.ts';
import { extensionsView } from './extensions.ts';
import { timelineView } from './timeline/timeline.ts';
import type { ViewDefinition } from './view.ts';

/** The help lists the views in this order. */
export const viewsByName = {
  doctor: doctorView,
  apps: appsView,
  timeline: timelineView,
  etcd: etcdView,
  drift: driftView,
  extensions: extensionsView,
  contexts: contextsView,
} as const;

export type ViewName = keyof typeof viewsByName;
export const viewNames = Object.keys(viewsByName) as readonly ViewName[];

/** The row and reading types are erased, because only the view itself needs to know them. */
export const getViewDefinition = (name: ViewName): ViewDefinition<unknown, unknown> =>
  viewsByName[name] as ViewDefinition<unknown, unknown>;
