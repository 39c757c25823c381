import { isWarning, listOpenBlockers, listOverrideOffers } from '../../../domain/preflight/finding.ts';
import type { UpgradeChoices, UpgradePlan } from '../../../domain/preflight/plan.ts';
import type { Finding } from '../../../domain/preflight/survey.ts';
import { describeSettling } from '../../../domain/run/verify/settling.ts';
import { stretchDeadline } from '../../../state/fully-read.ts';
import { runWithTimeout, waitForState } from '../../../state/pause.ts';
import { longVerdictLabel } from '../../../ui/pages/plan-lines.ts';
import { checkTextLines, findingText, isCheckDeferred } from '../../../views/check-text.ts';
import { askToOverride } from '../../shared/overrides.ts';
import { createOption } from '../../shared/question.ts';
import { askForOption, backOption, type PlanningContext } from './planning.ts';

const formatFinding = (finding: Finding, name: string | null): readonly string[] => [
  findingText(finding, name),
  ...(finding.remedy === null ? [] : [`what to do: ${finding.remedy}`]),
];

function changedCheckLines(before: UpgradePlan | null, now: UpgradePlan): readonly string[] {
  return now.checks.flatMap((check) => {
    const old = before?.checks.find(({ id }) => id === check.id);
    const isSame = JSON.stringify(old) === JSON.stringify(check);
    if (check.status === 'reading' || isSame) return [];
    return checkTextLines(
      `check ${check.title}: ${isCheckDeferred(check) ? 'checked later' : check.status}`,
      check,
      now.nodes,
      formatFinding,
    );
  });
}

const listPendingCheckTitles = ({ checks }: UpgradePlan): readonly string[] =>
  checks.filter(({ status }) => status === 'reading').map(({ title }) => title);

/** Changes within this window are printed together. */
const changeBatchWindowMs = 250;
/** The checks time out after this long. `talosctl health` alone can take a minute on an unhealthy cluster. */
const checksTimeoutMs = 180_000;
const heartbeatIntervalMs = 60_000;

interface LastPrintedPlan {
  plan: UpgradePlan | null;
}

function preflightStatusLines({ plan }: LastPrintedPlan): readonly string[] {
  if (!plan) return [];
  const reading = listPendingCheckTitles(plan);
  return [reading.length > 0 ? `still loading: ${reading.join(', ')}` : longVerdictLabel(plan).text];
}

/** Prints each check when its result is known or changes, until stopped. */
function watchChecks(
  { dialogue, upgrade, cluster }: PlanningContext,
  choices: UpgradeChoices,
  printed: LastPrintedPlan,
) {
  const { promise: known, resolve } = Promise.withResolvers<void>();
  let timer: NodeJS.Timeout | null = null;
  const heartbeat = setInterval(() => void dialogue.print(preflightStatusLines(printed)), heartbeatIntervalMs);
  const deadline = setTimeout(() => {
    void dialogue.print(['some requests timed out']);
    clearInterval(heartbeat);
    resolve();
  }, stretchDeadline(cluster, checksTimeoutMs)());
  const printChanges = (): void => {
    timer = null;
    const plan = upgrade.plan(choices);
    void dialogue.print(changedCheckLines(printed.plan, plan));
    printed.plan = plan;
    if (listPendingCheckTitles(plan).length > 0) return;
    clearTimeout(deadline);
    clearInterval(heartbeat);
    resolve();
  };
  const onChange = (): void => {
    timer ??= setTimeout(printChanges, changeBatchWindowMs);
  };
  const unsubscribes = [upgrade.survey.subscribe(onChange), cluster.subscribe(onChange)];
  dialogue.setStatusLines(() => preflightStatusLines(printed));
  printChanges();
  return {
    /** Resolves once every check has a result, or after the timeout. */
    known,
    stop() {
      for (const pendingTimer of [timer, heartbeat, deadline]) clearTimeout(pendingTimer ?? undefined);
      for (const unsubscribe of unsubscribes) unsubscribe();
      dialogue.setStatusLines(() => []);
    },
  };
}

async function askWhichToOverride(context: PlanningContext, choices: UpgradeChoices): Promise<UpgradeChoices> {
  const { checks, nodes } = context.upgrade.plan(choices);
  // A menu can offer all of a node's blockers at once.
  const open = checks.flatMap((check) =>
    listOpenBlockers(check.findings)
      .flatMap((finding) => listOverrideOffers({ ...check, findings: [finding] }, nodes))
      .map((offer) => ({ ...offer, check })),
  );
  if (open.length === 0) {
    await context.dialogue.print(['none of the findings can be overridden']);
    return choices;
  }
  const options = open.map(({ check, word, finding }) => createOption(`${check.title} on ${word}`, finding.reason));
  const [only] = open.length === 1 ? open : [];
  const chosen =
    only ??
    open[await askForOption(context, 'override', ['Which one do you want to override?'], [...options, backOption])];
  const address = chosen?.override.address;
  if (!chosen || !address) return choices;
  const isTyped = await askToOverride(
    context.dialogue,
    chosen.word,
    [`check ${chosen.check.title}:`, chosen.finding.reason],
    'back',
  );
  return isTyped ? { ...choices, overrides: [...choices.overrides, { ...chosen.override, address }] } : choices;
}

/** On overloaded machines, static pods were unready for up to a minute. */
const settlingTimeoutMs = 90_000;

/** Waits for a while if only flaps block the plan. */
async function planWhenSettled(
  { dialogue, upgrade, cluster }: PlanningContext,
  choices: UpgradeChoices,
): Promise<UpgradePlan> {
  function listFlapReasons(): readonly string[] {
    const blockers = upgrade
      .plan(choices)
      .checks.flatMap(({ findings }) => findings.filter((finding) => !isWarning(finding)));
    return blockers.every(({ isSettling }) => isSettling) ? blockers.map(({ reason }) => reason) : [];
  }
  const reasons = listFlapReasons();
  if (reasons.length > 0) {
    await dialogue.print([describeSettling(reasons)]);
    await runWithTimeout(settlingTimeoutMs, new AbortController().signal, (until) =>
      waitForState(cluster, () => listFlapReasons().length === 0, until),
    );
  }
  return upgrade.plan(choices);
}

const preflightMenuOptions = ['continue', 'refresh', 'override', 'quit', 'back'].map((label) => createOption(label));

type PreflightPageResult =
  { readonly next: 'commands' | 'nodes'; readonly choices: UpgradeChoices } | { readonly next: 'quit' };

/** Prints check results as they arrive. Returns when the user quits, goes back, or continues without blockers. */
export async function runPreflightPage(context: PlanningContext, given: UpgradeChoices): Promise<PreflightPageResult> {
  const { dialogue, upgrade, refresh } = context;
  const printed: LastPrintedPlan = { plan: null };
  let choices = given;
  await dialogue.print(['preflight: each check is printed when its result is known']);
  for (;;) {
    const { known, stop } = watchChecks(context, choices, printed);
    await known;
    const chosen = await askForOption(
      context,
      'preflight',
      [longVerdictLabel(upgrade.plan(choices)).text],
      preflightMenuOptions,
    );
    stop();
    if (chosen === 3) return { next: 'quit' };
    if (chosen === 4) return { next: 'nodes', choices };
    if (chosen === 2) choices = await askWhichToOverride(context, choices);
    if (chosen === 1) {
      refresh();
      upgrade.refresh();
      await dialogue.print(['refreshing']);
    }
    if (chosen !== 0) continue;
    const plan = await planWhenSettled(context, choices);
    if (plan.verdict === 'ready') return { next: 'commands', choices };
    await dialogue.print([`cannot continue: ${longVerdictLabel(plan).text}`]);
  }
}
