import { bindKeys } from '../core/screen.ts';
import { createTextField } from '../input/text-field.ts';

export const helpBindings = bindKeys('dialog', [
  {
    name: 'all-keys',
    keys: ['a'],
    footer: 'all keys',
    footerNow: ({ view }) => (view.getState().helpShowsAll ? 'this page only' : 'all keys'),
    description: 'in the help, switch between the keys of this page and all keys',
    run: ({ view }) =>
      view.setState(({ helpShowsAll }) => ({ helpShowsAll: !helpShowsAll, helpSearch: '', dialogTop: 0 })),
  },
  {
    name: 'search',
    keys: ['/'],
    footer: 'search',
    description: 'in the help, search by key or description',
    run: ({ view }) => view.setState(({ helpSearch }) => ({ helpField: createTextField(helpSearch) })),
  },
  {
    name: 'back',
    keys: ['escape', 'q', 'enter'],
    footer: 'back',
    description: 'close the help',
    run: (screen) => screen.view.setState({ dialog: 'none', dialogTop: 0 }),
  },
]);
