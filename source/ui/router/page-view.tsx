import { type ReactElement, useMemo, useSyncExternalStore } from 'react';
import { ListPage } from '../components/list-page.tsx';
import type { PageName } from '../core/page-names.ts';
import { initialPageViewState } from '../core/page-states.ts';
import type { PageProps, Screen } from '../core/screen.ts';
import { useCluster, useSurvey, useView } from '../core/stores.tsx';
import { PlanFrame } from '../pages/plan-frame.tsx';
import { RunPage } from '../run/run-page.tsx';
import { useNow, useRun } from '../run/use-run.ts';
import { answerLines } from '../text/frame-lines.ts';
import { buildPageContent, getFieldFooter, getPlanPage } from './content.ts';
import { pageDefinitionsByName } from './registry.ts';

/** Re-renders the component whenever any page's source changes, because pages and the footer share their data. */
export function usePageSources(screen: Screen): void {
  const stores = useMemo(
    () => Object.values(pageDefinitionsByName).flatMap(({ source }) => source?.(screen).store ?? []),
    [screen],
  );
  // biome-ignore lint/correctness/useHookAtTopLevel: a screen's stores never change, so neither does the hooks' order.
  for (const { subscribe, getState } of new Set(stores)) useSyncExternalStore(subscribe, getState);
}

interface PageViewProps extends PageProps {
  readonly name: PageName;
  readonly field: ReactElement;
}

export function Page({ name, field, screen, columns, rows }: PageViewProps): ReactElement {
  // Subscribes to everything that the page depends on.
  useCluster((state) => state);
  useSurvey(screen);
  useRun(screen.upgrade.run);
  usePageSources(screen);
  useNow(screen, pageDefinitionsByName[name].isTicking?.(screen) === true);
  useView((view) => view);
  const { top } = useView((view) => view.pageViews[name] ?? initialPageViewState);
  const ownField = getFieldFooter(screen) === null ? null : field;
  // These JSX pages are rendered here, not from the registry, because scripts load the registry without a JSX compiler.
  if (name === 'run' || name === 'report')
    return <RunPage field={ownField} screen={screen} columns={columns} rows={rows} />;
  const plan = getPlanPage(screen, name);
  const answer = plan ? answerLines(plan.answer, columns) : [];
  const { controls, coveredRows = 0, ...content } = buildPageContent(screen, name, columns);
  const { first, last } = pageDefinitionsByName[name];
  if (plan && controls)
    return (
      <PlanFrame page={plan} answer={answer} content={{ ...content, ...controls }} columns={columns} rows={rows} />
    );
  return (
    <ListPage
      content={{ ...content, cursor: content.cursor - coveredRows }}
      first={first ? [...answer, first(screen, columns)] : answer}
      last={last?.(screen, columns) ?? []}
      field={ownField}
      scrolled={top}
      columns={columns}
      rows={rows}
    />
  );
}
