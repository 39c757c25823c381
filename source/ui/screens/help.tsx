import type { ReactElement } from 'react';
import { Dialog } from '../components/dialog.tsx';
import { LineText } from '../components/lines.tsx';
import type { PageProps, Screen } from '../core/screen.ts';
import { useView } from '../core/stores.tsx';
import { getDialogTextHeight } from '../format/layout.ts';
import { allKeysHelpLines } from '../help/all-keys.ts';
import { pageKeysHelpLines } from '../help/page-keys.ts';
import type { Line } from '../text/lines.ts';

export function helpDialogLines(screen: Screen, columns: number): readonly Line[] {
  const { helpSearch, helpShowsAll } = screen.view.getState();
  return helpShowsAll || helpSearch !== ''
    ? allKeysHelpLines(screen, columns)
    : pageKeysHelpLines(screen, columns, getDialogTextHeight(screen.layout().page));
}

export function HelpDialog({ screen, columns, rows }: PageProps): ReactElement {
  const top = useView((view) => view.dialogTop);
  const search = useView((view) => view.helpSearch);
  const scopeTitle = useView((view) => view.helpShowsAll) ? 'all keys' : 'keys of this page';
  // biome-ignore lint/suspicious/noArrayIndexKey: lines of one text have no other identity.
  const lines = helpDialogLines(screen, columns).map((line, index) => <LineText key={index} line={line} />);
  const title = search === '' ? scopeTitle : `keys with “${search}”`;
  return <Dialog title={title} columns={columns} rows={rows} lines={lines} top={top} />;
}
