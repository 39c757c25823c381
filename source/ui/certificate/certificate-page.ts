import { talosconfigPlaceholder } from '../../domain/advice/actions.ts';
import { describeCertificateExpiry, formatRemainingValidity } from '../../domain/base/age.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { Answer } from '../../domain/base/frame.ts';
import { toWholeFact } from '../../domain/run/page/facts.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { getClusterDisplayName, type KeyBinding, type Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import { openPage, openPageField } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import { emptyContent, type PageContent, type PageDefinition } from '../pages/page.ts';
import { compactCommandLines, fullCommandLines } from '../text/command-lines.ts';
import { factLines, sectionLine } from '../text/frame-lines.ts';
import { blankLine, type Line, statusGlyphs, toLine, wrapHanging } from '../text/lines.ts';

/** The renewal key only works in these panes, although the header shows the expiry date everywhere. */
const isRenewKeyActive = (focus: KeyboardFocus): boolean => focus === 'table' || focus === 'services';

/** Replaces the hint for an expired certificate with the key that shows the commands, which do not fit on one line. */
export function withRenewKeyHint(state: ClusterState, focus: KeyboardFocus): ClusterState {
  const { accessFailure } = state;
  if (accessFailure?.kind !== 'certificate-expired' || !isRenewKeyActive(focus)) return state;
  return {
    ...state,
    accessFailure: { ...accessFailure, hint: `press ${keyLabel('renew-certificate', 'N')} to create a new one` },
  };
}

/** The warning starts 30 days before expiry. After expiry, the failing connections report the problem. */
export function certificateExpiryNotice(
  { certificateNotAfter: notAfter, clock }: ClusterState,
  focus: KeyboardFocus,
): string | null {
  if (!isRenewKeyActive(focus) || notAfter === null || notAfter <= clock) return null;
  const expiryText = describeCertificateExpiry(notAfter, clock);
  return expiryText === null
    ? null
    : `the client ${expiryText} → press ${keyLabel('renew-certificate', 'N')} to renew it`;
}

/** An expired certificate can no longer be used to renew itself. */
function isExpired(screen: Screen): boolean {
  const { certificateNotAfter } = screen.cluster();
  return certificateNotAfter !== null && certificateNotAfter <= screen.now();
}

/** Returns the renewal command or, after expiry, the command that creates a new talosconfig from the secrets. */
export function getCertificateCommands(screen: Screen): readonly string[] {
  const { certificate } = screen.sources;
  if (isExpired(screen)) return [certificate.recoveryCommand()];
  const command = certificate.command();
  return command === null ? [] : [screen.upgrade.shown(command)];
}

export function findRenewalBlocker(screen: Screen): string | null {
  const { certificate } = screen.sources;
  const blocker = certificate.blocker() ?? findPermissionBlocker(screen.cluster(), 'new talosconfig');
  if (blocker !== null) return blocker;
  if (isExpired(screen)) return 'the certificate has expired';
  const { kind } = certificate.getState();
  if (kind === 'running') return 'already renewing it';
  if (kind === 'done') return 'it was just renewed';
  if (screen.cluster().roles === null) return 'the roles of the certificate are unknown';
  return certificate.command() === null ? 'no control plane responds' : null;
}

const getConfirmationWord = (screen: Screen): string =>
  screen.cluster().production ? getClusterDisplayName(screen) : 'y';

function openConfirm(screen: Screen): void {
  openPageField(screen, 'certificate', 'confirm');
}

/** Opens the page, and also the confirmation field if the certificate can be renewed. */
export function openCertificatePage(screen: Screen): void {
  const { certificate } = screen.sources;
  certificate.reset();
  openPage(screen, 'certificate');
  if (findRenewalBlocker(screen) === null) openConfirm(screen);
}

function getValidityAnswer(screen: Screen): Answer {
  const { certificateNotAfter: notAfter, clock } = screen.cluster();
  if (notAfter === null) return { mood: 'warning', text: 'The expiry date of your client certificate is unknown.' };
  const day = new Date(notAfter).toISOString().slice(0, 10);
  if (isExpired(screen)) return { mood: 'failure', text: `Your client certificate expired on ${day}.` };
  return {
    mood: describeCertificateExpiry(notAfter, clock) === null ? 'plain' : 'warning',
    text: `Your client certificate is valid until ${day} (${formatRemainingValidity(notAfter, clock)}).`,
  };
}

const certificateCommandLines = (screen: Screen, columns: number): readonly Line[] =>
  getCertificateCommands(screen).flatMap((command) => fullCommandLines(sanitizeLine(command), columns));

/** Explains how to regain access, since an expired certificate cannot renew itself. */
const expiredLines = (screen: Screen, columns: number): readonly Line[] => [
  ...wrapHanging(' ', 'In another terminal, create a new one from the cluster’s secrets:', columns),
  ...certificateCommandLines(screen, columns),
  ...wrapHanging(' ', 'The live view uses it within seconds.', columns),
];

function renewalPromptLines(screen: Screen, columns: number): readonly Line[] {
  const { certificate } = screen.sources;
  const blocker = findRenewalBlocker(screen);
  const commands = compactCommandLines(
    getCertificateCommands(screen).map((command) => sanitizeLine(command)),
    columns,
  );
  const effects = [
    'A control plane creates a certificate with the same roles, valid for a year.',
    `${talosconfigPlaceholder} is a private temporary file.`,
    `The certificate goes into ${certificate.file}.`,
    'Its other contexts stay as they are, and a backup goes to the state directory.',
  ];
  return [
    ...factLines([toWholeFact('effect', 'plain', effects)], columns),
    ...(commands.length === 0 ? [] : [blankLine, sectionLine('command'), ...commands]),
    ...(blocker === null ? [] : [blankLine, ...wrapHanging(` ${statusGlyphs.blocked} `, blocker, columns, 'blocked')]),
  ];
}

function certificateDetailLines(screen: Screen, columns: number): readonly Line[] {
  const { certificate } = screen.sources;
  const state = certificate.getState();
  if (state.kind === 'running') return [toLine(` ${statusGlyphs.reading} renewing it`, 'reading')];
  if (state.kind === 'done') {
    const backupText = state.backup === null ? '' : ` The old file is ${sanitizeLine(state.backup)}.`;
    const text = `Renewed in ${sanitizeLine(certificate.file)}. The live view uses it within seconds.${backupText}`;
    return wrapHanging(` ${statusGlyphs.passed} `, text, columns, 'passed');
  }
  if (isExpired(screen)) return expiredLines(screen, columns);
  const failure =
    state.kind === 'failed'
      ? [
          ...wrapHanging(
            ` ${statusGlyphs.blocked} `,
            `not renewed: ${sanitizeLine(state.problem)}`,
            columns,
            'blocked',
          ),
          ...(state.hint === null ? [] : wrapHanging('   → ', sanitizeLine(state.hint), columns)),
          blankLine,
        ]
      : [];
  return [...failure, ...renewalPromptLines(screen, columns)];
}

function buildPageContent(screen: Screen, columns: number): PageContent {
  return {
    // If the cluster cannot be read because the certificate has expired, row 2 says so already.
    ...emptyContent,
    answer: isExpired(screen) && screen.hasAnswerAbove() ? undefined : getValidityAnswer(screen),

    title: isExpired(screen) ? 'create a new talosconfig' : 'renew it',
    details: certificateDetailLines(screen, columns),
  };
}

const certificateBindings: readonly KeyBinding[] = [
  {
    name: 'renew-certificate',
    keys: ['N'],
    focus: ['table', 'services'],
    footer: null,
    description: 'renew your certificate (in the talosconfig); asks first',
    searchNames: ['renew certificate', 'certificate', 'cert'],
    run: openCertificatePage,
  },
  {
    name: 'confirm',
    keys: ['c', 'enter'],
    focus: ['certificate'],
    footer: 'confirm',
    description: 'open the confirmation field',
    unavailable: findRenewalBlocker,
    run: openConfirm,
  },
];

/** This page shows the talosconfig's client certificate and how to renew it. */
export const certificatePage: PageDefinition = {
  source: ({ sources }) => ({ store: sources.certificate }),
  bindings: certificateBindings,
  content: buildPageContent,
  field: defineConfirmField('certificate', {
    ask: (screen) => ({ word: getConfirmationWord(screen), purpose: 'renew the certificate' }),
    confirmed: (screen) => findRenewalBlocker(screen) ?? screen.sources.certificate.renew(),
  }),
};
