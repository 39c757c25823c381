import { type ViewName, viewNames } from '../../views/views.ts';
import { actionPage } from '../actions/action-page.ts';
import { actionsPage } from '../actions/actions-page.ts';
import { certificatePage } from '../certificate/certificate-page.ts';
import { contextsPage } from '../contexts/contexts-page.ts';
import type { PageName } from '../core/page-names.ts';
import { choicesPage } from '../deploy/choices-page.ts';
import { filesPage } from '../deploy/files-page.ts';
import { machinesPage } from '../deploy/machines-page.ts';
import { runPage } from '../deploy/run-page.ts';
import { evidenceLogLines } from '../doctor/evidence-log.ts';
import { driftPage } from '../drift/drift-page.ts';
import { extensionsPage } from '../extensions/extensions-page.ts';
import { kubeconfigPage } from '../kubeconfig/kubeconfig-page.ts';
import type { PageDefinition } from '../pages/page.ts';
import { palettePage } from '../palette/palette-page.ts';
import { powerPage } from '../power/power-page.ts';
import { recoveryPlanPage } from '../recovery/plan-page.ts';
import { recoveryPage } from '../recovery/session-page.ts';
import { runPageDefinitions } from '../run/pages.ts';
import { supportPage } from '../support/support-page.ts';
import { newestLines, snapshotField, snapshotLines } from '../tabs/etcd-snapshot.ts';
import { tabPageDefinitions } from '../tabs/tab-page.ts';
import { timelineStrips } from '../timeline/strips.ts';
import { manifestsPage } from '../upgrade/kubernetes/manifests-page.ts';
import { wizardPageDefinitions } from '../upgrade/pages.ts';
import { viewPage } from '../views/view-page.ts';

export const pages: Readonly<Record<PageName, PageDefinition>> = {
  actions: actionsPage,
  action: actionPage,
  power: powerPage,
  ...(Object.fromEntries(viewNames.map((name) => [name, viewPage(name)])) as Record<ViewName, PageDefinition>),
  doctor: viewPage('doctor', { filler: evidenceLogLines }),
  timeline: viewPage('timeline', { head: timelineStrips }),
  etcd: viewPage('etcd', { head: newestLines, progress: snapshotLines, field: snapshotField }),
  'recovery-plan': recoveryPlanPage,
  recovery: recoveryPage,
  kubeconfig: kubeconfigPage,
  support: supportPage,
  drift: driftPage,
  extensions: extensionsPage,
  certificate: certificatePage,
  contexts: contextsPage,
  manifests: manifestsPage,
  palette: palettePage,
  ...wizardPageDefinitions,
  ...runPageDefinitions,
  ...tabPageDefinitions,
  'deploy-machines': machinesPage,
  'deploy-choices': choicesPage,
  'deploy-files': filesPage,
  'deploy-run': runPage,
};
