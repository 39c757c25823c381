import { type WizardPage, wizardPages } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { type Line, span } from '../text/lines.ts';

const labelsByPage: Readonly<Record<WizardPage, string>> = {
  target: 'target',
  nodes: 'plan',
  preflight: 'checks',
  commands: 'commands',
  run: 'run',
};

/** The first page names the keys of the others, e.g. "▸1 target   2 plan …". */
export function wizardTabsLine(screen: Screen): Line {
  const hasRun = getRunProgress(screen.upgrade.run.getState()) !== null;
  return wizardPages
    .filter((name) => name !== 'run' || hasRun)
    .flatMap((name, index) => {
      const key = String(index + 1);
      const label = `${key} ${labelsByPage[name]}`;
      return index === 0 ? [span(' '), span(`▸${label}`, 'accent')] : [span('  '), span(` ${label}`, 'dim', key)];
    });
}
