import type { ReactElement } from 'react';
import { LineText } from '../components/lines.tsx';
import { deployPageNames } from '../core/page-names.ts';
import { practiceBadgeText, type Screen } from '../core/screen.ts';
import { useView } from '../core/stores.tsx';
import { span } from '../text/lines.ts';
import { getDeploySession } from './deploy-view.ts';

/** Shows all pages and marks the current one: " ▸1 machines 2 choices 3 files 4 run". */
export function DeployBreadcrumbs({ screen }: { readonly screen: Screen }): ReactElement {
  const open = useView(({ pages }) =>
    pages.findLast((page) => deployPageNames.some((candidate) => candidate === page)),
  );
  const { isPractice } = getDeploySession(screen).source;
  return (
    <LineText
      line={[
        ...(isPractice ? [span(` ${practiceBadgeText} `, 'bold')] : []),
        ...deployPageNames.map((page, index) => {
          const isOpen = page === open;
          const name = page.replace('deploy-', '');
          return span(`  ${isOpen ? '▸' : ' '}${index + 1} ${name}`, isOpen ? 'accent' : 'dim');
        }),
      ]}
    />
  );
}
