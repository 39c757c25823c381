import { formatNameList } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { PowerOverride } from '../../domain/power/types.ts';
import { listOverrideOffers } from '../../domain/preflight/finding.ts';
import type { UpgradeOverride } from '../../domain/preflight/plan.ts';
import type { Finding } from '../../domain/preflight/survey.ts';
import type { RunCheck } from '../../domain/run/preflight/recheck-repair.ts';
import type { RunOverride } from '../../domain/run/types.ts';
import { getClusterDisplayName, type Screen } from '../core/screen.ts';
import { ownSummaryLines } from '../text/check-lines.ts';
import { type Line, wrapHanging } from '../text/lines.ts';
import { openPageField, updatePageView } from './commands.ts';
import { defineConfirmField } from './confirm-field.ts';
import { findingLines } from './plan-lines.ts';
import { findReadOnlyBlocker, getUpgradeView, updateUpgradeChoices } from './upgrade-view.ts';

type PlanPage = 'power' | 'preflight';

function listScreenOverrides(screen: Screen, check: RunCheck | undefined) {
  if (!check?.findings.some(({ canOverride }) => canOverride)) return [];
  const nodes = screen.cluster().nodes.ids.map((address) => ({ address, name: screen.nodeName(address) }));
  return listOverrideOffers<RunCheck['id']>(check, nodes, getClusterDisplayName(screen));
}

/** Warnings that differ only in their nodes become one. */
function joinCommonFindings(screen: Screen, findings: readonly Finding[]): readonly Finding[] {
  return [...Map.groupBy(findings, (finding) => finding.common ?? finding).values()].flatMap((same) => {
    const [first, second] = same;
    if (!first || !second) return same;
    const names = same.flatMap(({ address }) => (address ? screen.nodeName(address) : []));
    return { ...first, address: null, reason: `${formatNameList(names)} ${first.common}` };
  });
}

/** A check's findings, with how to override them. A remedy that several nodes in a row share is shown once. */
export function checkDetailLines(screen: Screen, check: RunCheck, key: string, columns: number): readonly Line[] {
  const offers = listScreenOverrides(screen, check);
  const typed = new Set(offers.map(({ word }) => word)).size === 1 ? offers[0]?.word : 'the node’s name';
  const findings = joinCommonFindings(screen, check.findings);
  const remedies = findings.map(({ fix, remedy }) => fix ?? remedy);
  const lines = findings.flatMap((finding, index) => {
    const remedy = remedies[index] === remedies[index - 1] ? null : (remedies[index] ?? null);
    return [
      ...findingLines(
        { ...finding, remedy, canOverride: false },
        finding.address && screen.nodeName(finding.address),
        columns,
      ),
      ...(finding === offers[0]?.finding
        ? wrapHanging('     ', `to override it, press ${key} and type ${typed}`, columns, 'dim')
        : []),
    ];
  });
  return [...ownSummaryLines(check, columns), ...lines];
}

/** The keys and the field that override blockers on a plan's page. In the wizard, the field's `kind` is the check's id. */
export function defineOverrides(page: PlanPage, getCheck: (screen: Screen) => RunCheck | undefined) {
  // A Kubernetes upgrade is a power plan, on the wizard's pages.
  function getPower(screen: Screen) {
    const { power } = screen.view.getState();
    return page === 'power' || (power?.request.task.kind === 'apply' && power.request.task.upgrade) ? power : null;
  }
  const getAll = (screen: Screen): readonly RunOverride[] =>
    (getPower(screen)?.request ?? getUpgradeView(screen).choices).overrides;
  const listOffers = (screen: Screen) => listScreenOverrides(screen, getCheck(screen));

  function setAll(screen: Screen, overrides: readonly RunOverride[]): void {
    const power = getPower(screen);
    if (!power) updateUpgradeChoices(screen, { overrides: overrides as UpgradeOverride[] });
    else
      screen.view.setState({
        power: { ...power, request: { ...power.request, overrides: overrides as PowerOverride[] } },
      });
  }

  return {
    open: {
      unavailable(screen: Screen): string | null {
        if (listOffers(screen).length > 0) return findReadOnlyBlocker(screen);
        return getCheck(screen)
          ? 'this check cannot be overridden'
          : `no check selected; press ${keyLabel('next-finding', 'n')} for the next blocker or warning`;
      },
      run(screen: Screen): void {
        // Until it is moved, the wizard's cursor follows the first blocker.
        if (page === 'preflight') updatePageView(screen, page, { cursor: getCheck(screen)?.id ?? null });
        openPageField(screen, page, page === 'power' ? 'override' : String(getCheck(screen)?.id));
      },
    },
    undo: {
      unavailable: (screen: Screen) =>
        getAll(screen).some(({ check }) => check === getCheck(screen)?.id)
          ? null
          : 'no override to undo for this check',
      run: (screen: Screen) =>
        setAll(
          screen,
          getAll(screen).filter(({ check }) => check !== getCheck(screen)?.id),
        ),
    },
    field: defineConfirmField(page, {
      ask(screen, { kind }) {
        const word = [...new Set(listOffers(screen).map((offer) => offer.word))];
        return word.length > 0 && (page === 'power' || kind === getCheck(screen)?.id)
          ? { word, purpose: 'override it' }
          : null;
      },
      confirmed(screen, { state }) {
        const typed = listOffers(screen).filter(({ word }) => word === state.text);
        setAll(screen, [...getAll(screen), ...typed.map(({ override }) => override)]);
      },
      isUndoable: () => page === 'preflight',
    }),
  };
}
