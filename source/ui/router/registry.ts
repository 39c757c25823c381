import { actionPage } from '../actions/action-page.ts';
import { actionListPage } from '../actions/actions-page.ts';
import { appsPage } from '../apps/apps-page.ts';
import { certificatePage } from '../certificate/certificate-page.ts';
import { contextsPage } from '../contexts/contexts-page.ts';
import type { PageName } from '../core/page-names.ts';
import { deployChoicesPage } from '../deploy/choices-page.ts';
import { deployFilesPage } from '../deploy/files-page.ts';
import { deployMachinesPage } from '../deploy/machines-page.ts';
import { deployRunPage } from '../deploy/run-page.ts';
import { doctorPage } from '../doctor/doctor-page.ts';
import { driftPage } from '../drift/drift-page.ts';
import { versionsPage } from '../drift/versions-page.ts';
import { extensionsPage } from '../extensions/extensions-page.ts';
import { kubeconfigPage } from '../kubeconfig/kubeconfig-page.ts';
import { patternsPage } from '../logs/patterns-page.ts';
import { mutesPage } from '../mutes/mutes-page.ts';
import type { PageDefinition } from '../pages/page.ts';
import { palettePage } from '../palette/palette-page.ts';
import { powerPage } from '../power/power-page.ts';
import { listRecoveryChoices } from '../recovery/choices.ts';
import { recoveryPlanPage } from '../recovery/plan-page.ts';
import { recoveryPage } from '../recovery/session-page.ts';
import { runPageDefinitions } from '../run/pages.ts';
import { sharePartsPage } from '../share/parts-page.ts';
import { sharePage } from '../share/share-page.ts';
import { supportPage } from '../support/support-page.ts';
import {
  latestSnapshotLines,
  snapshotBinding,
  snapshotPathField,
  snapshotProgressLines,
} from '../tabs/etcd-snapshot.ts';
import { tabPageDefinitions } from '../tabs/tab-page.ts';
import { timelinePage } from '../timeline/timeline-page.ts';
import { manifestsPage } from '../upgrade/kubernetes/manifests-page.ts';
import { wizardPageDefinitions } from '../upgrade/pages.ts';
import { createViewPage } from '../views/view-page.ts';

export const pageDefinitionsByName: Readonly<Record<PageName, PageDefinition>> = {
  actions: actionListPage,
  action: actionPage,
  power: powerPage,
  doctor: doctorPage,
  apps: appsPage,
  timeline: timelinePage,
  etcd: createViewPage('etcd', {
    bindings: [snapshotBinding],
    head: latestSnapshotLines,
    firstChoices: listRecoveryChoices,
    progress: snapshotProgressLines,
    field: snapshotPathField,
  }),
  'recovery-plan': recoveryPlanPage,
  recovery: recoveryPage,
  kubeconfig: kubeconfigPage,
  support: supportPage,
  drift: driftPage,
  versions: versionsPage,
  extensions: extensionsPage,
  certificate: certificatePage,
  share: sharePage,
  'share-parts': sharePartsPage,
  contexts: contextsPage,
  manifests: manifestsPage,
  patterns: patternsPage,
  mutes: mutesPage,
  palette: palettePage,
  ...wizardPageDefinitions,
  ...runPageDefinitions,
  ...tabPageDefinitions,
  'deploy-machines': deployMachinesPage,
  'deploy-choices': deployChoicesPage,
  'deploy-files': deployFilesPage,
  'deploy-run': deployRunPage,
};
