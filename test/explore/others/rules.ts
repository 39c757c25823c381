import { applyRules, failIf, type RulesOf, type Violation } from '../verdicts.ts';
import { type Look, noticeMs, type OtherRecord } from './play.ts';
import { getTrouble, getVersions, listTurns, type OtherStory } from './story.ts';

/** A reading may be this old. */
const lagMs = 30_000;

const alarmPattern = /[✖▲]/;
const progressPattern = /tuppr is upgrading ([\w-]+), (\d+) of (\d+)/g;
const blamePattern =
  /([\w-]+)(?: and \d+ more)? ha(?:s|ve) been failing since ([\w-]+) went from (v[\d.]*\d) to (v[\d.]*\d)/g;

const headerBlamePattern = / since (?:the upgrade|\S+ got v)/;

/** The counts and the answer. */
const getHeader = ({ lines }: Look): string => lines.slice(0, 2).join(' ').replace(/ {2,}/g, '  ').trim();

const unwrap = (text: string): string => text.replace(/\s+/g, ' ');

/** All that the user can read: each screen, each notification, and what the commands say at the end. */
function listTexts({ looks, notifications, doctor, once }: OtherRecord) {
  const { at } = looks.at(-1) as Look;
  return [
    ...looks.map((look) => ({ at: look.at, text: look.lines.join('\n') })),
    ...notifications,
    ...[doctor.text, once].map((text) => ({ at, text: unwrap(text) })),
  ];
}

const listNear = ({ looks }: OtherRecord, at: number): readonly Look[] =>
  looks.filter((one) => one.at >= at - lagMs && one.at <= at + lagMs / 3);

/** The last look before the trouble shows. */
function getCalmEnd({ looks }: OtherRecord): number {
  const index = looks.findIndex(({ hasTrouble }) => hasTrouble);
  return index < 0 ? Number.POSITIVE_INFINITY : (looks[index - 1]?.at ?? 0);
}

/** Unlike a Deployment, a StatefulSet does not say since when it has lacked a pod. */
const isUndated = ({ tied, looks }: OtherStory): boolean => tied === 'postgres' && looks !== 'all the time';

const rules: RulesOf<OtherRecord> = {
  *'a healthy upgrade raises no alarm'(record) {
    const calmEnd = getCalmEnd(record);
    for (const look of record.looks)
      if (look.at <= calmEnd) yield failIf(alarmPattern.test(getHeader(look)), look.at, getHeader(look));
    const { text, exitCode } = record.doctor;
    if (!Number.isFinite(calmEnd))
      yield failIf(exitCode !== 0 || alarmPattern.test(text), Date.now(), text.split('\n')[0] ?? '');
  },

  *'a healthy upgrade sends no notification'(record) {
    const calmEnd = getCalmEnd(record);
    const early = record.notifications.find(({ at }) => at <= calmEnd);
    if (calmEnd > 0) yield failIf(early, early?.at ?? 0, early?.text ?? '');
  },

  *'the header names each node that tuppr upgrades'(record) {
    const busy = record.looks.filter(({ upgrade, hasTrouble }) => upgrade?.by === 'tuppr' && !hasTrouble);
    for (const node of busy.at(-1)?.upgrade?.completed ?? []) {
      const own = busy.filter(({ upgrade }) => upgrade?.remaining[0] === node);
      if (own[0])
        yield failIf(
          !own.some((look) => getHeader(look).includes(`tuppr is upgrading ${node}`)),
          own[0].at,
          `${node} is never named`,
        );
    }
  },

  *'"tuppr is upgrading NODE, N of M" is true'(record) {
    const turns = listTurns(record.story);
    for (const { at, text } of listTexts(record))
      for (const [said, node, position, total] of text.matchAll(progressPattern)) {
        const isAtWork = listNear(record, at).some(
          ({ upgrade }) => upgrade?.by === 'tuppr' && upgrade.remaining[0] === node && upgrade.step !== 'failed',
        );
        yield failIf(!isAtWork || turns[Number(position) - 1] !== node || Number(total) !== turns.length, at, said);
      }
  },

  *'tuppr is named only where it runs'(record) {
    for (const { at, text } of record.story.by === 'tuppr' ? [] : listTexts(record))
      yield failIf(text.includes('tuppr'), at, text.split('\n').find((line) => line.includes('tuppr')) ?? '');
  },

  *"the version of somebody else's upgrade is blamed only if the fault comes with it"(record) {
    if (isUndated(record.story) && record.story.trouble === 'loses its application before its turn') return;
    const { old, new: next } = getVersions(record.story);
    for (const look of getTrouble(record.story)?.isOfVersion ? [] : record.looks)
      yield failIf(headerBlamePattern.test(getHeader(look)), look.at, getHeader(look));
    for (const { at, text } of listTexts(record))
      for (const [said, application, node, from, to] of text.matchAll(blamePattern)) {
        const hasCrashed = record.looks.some(
          (look) =>
            look.at <= at + lagMs && look.crashes.some((one) => one.application === application && one.node === node),
        );
        yield failIf(!getTrouble(record.story)?.isOfVersion || !hasCrashed || from !== old || to !== next, at, said);
      }
  },

  *'a fault that comes with the version is blamed on it within two minutes'({ story, looks, doctor, once }) {
    const first = looks.find(({ crashes }) => crashes.length > 0);
    const last = looks.at(-1) as Look;
    const isKnowable = !isUndated(story) || story.looks === 'before and after';
    if (!getTrouble(story)?.isOfVersion || !first || !isKnowable || last.crashes.length === 0) return;
    const blames = (text: string): boolean => unwrap(text).search(blamePattern) >= 0;
    const early = listLooksSince(looks, first.at, first.at + noticeMs);
    yield failIf(
      !early.some((look) => headerBlamePattern.test(getHeader(look))),
      first.at + noticeMs,
      'the header does not say so',
    );
    yield failIf(!blames(doctor.text), last.at, 'the doctor does not say so');
    yield failIf(!blames(once), last.at, '--once does not say so');
  },

  *'the doctor names the fault, or what holds the upgrade'({ story, looks, doctor }) {
    const { subject, isOfVersion } = getTrouble(story) ?? {};
    const last = looks.at(-1) as Look;
    if (!subject || (isOfVersion && last.crashes.length === 0)) return;
    yield failIf(!subject.test(unwrap(doctor.text)), last.at, `nothing matches ${subject}`);
    yield failIf(doctor.exitCode === 0, last.at, 'it exits with 0');
  },

  *'a fault or a stuck upgrade is not hidden'({ story, looks }) {
    const { holds, isOfVersion } = getTrouble(story) ?? {};
    const last = looks.at(-1) as Look;
    const first = looks.find(({ hasTrouble }) => hasTrouble);
    if (!first || (isOfVersion && last.crashes.length === 0)) return;
    const due = holds || isOfVersion ? [last] : looks.filter(({ at }) => at >= first.at + noticeMs);
    // The first looks of a live view come before its readings.
    for (const look of due.filter((one) => listLooksSince(looks, one.at - lagMs, one.at).length > 3))
      yield failIf(
        !listLooksSince(looks, look.at - lagMs, look.at).some((one) => alarmPattern.test(getHeader(one))),
        look.at,
        getHeader(look),
      );
  },
};

const listLooksSince = (looks: readonly Look[], from: number, to: number): readonly Look[] =>
  looks.filter(({ at }) => at >= from && at <= to);

export const judgeOtherStory = (record: OtherRecord) => applyRules(rules, record);

export const findOtherViolations = (record: OtherRecord): readonly Violation[] => judgeOtherStory(record).violations;

/** Each change of the upgrade and of the header, each notification and violation, and the pages at the end. */
export function formatOtherTranscript(record: OtherRecord, violations: readonly Violation[]): string {
  const { looks, notifications, doctor, once } = record;
  const describe = ({ upgrade, crashes, hasTrouble }: Look): string =>
    [
      upgrade ? `${upgrade.step} ${upgrade.remaining[0] ?? ''}` : 'before',
      ...crashes.map(({ application, node }) => `${application} crashes on ${node}`),
      ...(hasTrouble ? ['trouble'] : []),
    ].join(', ');
  const listChanges = (toText: (look: Look) => string) =>
    looks
      .map((look) => ({ at: look.at, text: toText(look) }))
      .filter(({ text }, index, all) => text !== all[index - 1]?.text);
  const events = [
    ...listChanges(describe),
    ...listChanges((look) => `  | ${getHeader(look)}`),
    ...notifications.map(({ at, text }) => ({ at, text: `notification: ${text}` })),
    ...violations.map(({ at, rule, text }) => ({ at, text: `BROKEN: ${rule}: ${text}` })),
  ].toSorted((a, b) => a.at - b.at);
  return [
    ...events.map(({ at, text }) => `${new Date(at).toISOString().slice(11, 19)} ${text}`),
    ...(looks.at(-1)?.lines.filter((line) => line.trim() !== '') ?? []),
    `$ talos-tui doctor\n${doctor.text}`,
    `$ talos-tui --once\n${once}`,
  ].join('\n');
}
