import type { ReactElement } from 'react';
import { Dialog } from '../components/dialog.tsx';
import { LineText } from '../components/lines.tsx';
import type { Screen } from '../core/screen.ts';
import { useView } from '../core/stores.tsx';
import { dialogRoom } from '../format/layout.ts';
import { allKeyLines } from '../help/all-keys.ts';
import { placeKeyLines } from '../help/place-keys.ts';
import type { Line } from '../text/lines.ts';

export function helpLines(screen: Screen, columns: number): readonly Line[] {
  const { helpSearch, helpShowsAll } = screen.view.getState();
  return helpShowsAll || helpSearch !== ''
    ? allKeyLines(screen, columns)
    : placeKeyLines(screen, columns, dialogRoom(screen.layout().page));
}

export interface HelpProps {
  readonly screen: Screen;
  readonly columns: number;
  readonly rows: number;
}

export function Help({ screen, columns, rows }: HelpProps): ReactElement {
  const top = useView((view) => view.dialogTop);
  const search = useView((view) => view.helpSearch);
  const listed = useView((view) => view.helpShowsAll) ? 'all keys' : 'keys of this page';
  // biome-ignore lint/suspicious/noArrayIndexKey: lines of one text have no other identity.
  const lines = helpLines(screen, columns).map((line, index) => <LineText key={index} line={line} />);
  const title = search === '' ? listed : `keys with “${search}”`;
  return <Dialog title={title} columns={columns} rows={rows} lines={lines} top={top} />;
}
