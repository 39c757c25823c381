import { type ReactElement, useSyncExternalStore } from 'react';
import { ListPage } from '../components/list-page.tsx';
import type { PageSources } from '../core/data-sources.ts';
import type { PageName } from '../core/page-names.ts';
import { initialPageViewState } from '../core/page-states.ts';
import type { PageProps } from '../core/screen.ts';
import { useCluster, useSurvey, useView } from '../core/stores.tsx';
import { RunPage } from '../run/run-page.tsx';
import { useNow, useRun } from '../run/use-run.ts';
import { buildPageContent } from './content.ts';
import { pageDefinitionsByName } from './registry.ts';

/** Re-renders the component whenever one of these sources changes. */
export function usePageSources({
  actions,
  doctor,
  timeline,
  files,
  tabs,
  drift,
  contexts,
  certificate,
  extensions,
}: PageSources): void {
  useSyncExternalStore(actions.subscribe, actions.getState);
  useSyncExternalStore(doctor.subscribe, doctor.getState);
  useSyncExternalStore(timeline.subscribe, timeline.getState);
  useSyncExternalStore(files.kubeconfig.subscribe, files.kubeconfig.getState);
  useSyncExternalStore(tabs.subscribe, tabs.getState);
  useSyncExternalStore(drift.subscribe, drift.getState);
  useSyncExternalStore(contexts.subscribe, contexts.getState);
  useSyncExternalStore(certificate.subscribe, certificate.getState);
  useSyncExternalStore(extensions.subscribe, extensions.getState);
  useSyncExternalStore(files.support.subscribe, files.support.getState);
}

interface PageViewProps extends PageProps {
  readonly name: PageName;
}

export function Page({ name, screen, columns, rows }: PageViewProps): ReactElement {
  // Subscribes to everything that the page depends on.
  useCluster((state) => state);
  useSurvey(screen);
  useRun(screen.upgrade.run);
  usePageSources(screen.sources);
  useNow(screen, pageDefinitionsByName[name].isTicking?.(screen) === true);
  useView((view) => view);
  const { top } = useView((view) => view.pageViews[name] ?? initialPageViewState);
  // These JSX pages are rendered here, not from the registry, because scripts load the registry without a JSX compiler.
  if (name === 'run' || name === 'report') return <RunPage screen={screen} columns={columns} rows={rows} />;
  return (
    <ListPage
      content={buildPageContent(screen, name, columns)}
      first={pageDefinitionsByName[name].first?.(screen, columns) ?? null}
      scrolled={top}
      columns={columns}
      rows={rows}
    />
  );
}
