import { lookWithTalosctl } from '../../advice/steps.ts';
import { formatUtcDateTime } from '../../base/age.ts';
import { pluralize } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { formatRemedyClause } from '../../doctor/finding.ts';
import { checkClientCertificate } from '../../doctor/machine/access.ts';
import { makeFinding, makeWarning } from '../../preflight/finding.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import type { Finding } from '../../preflight/survey.ts';
import { getUpgradeTargets, type PlanDraft, type UpgradeRule } from './check.ts';

/** This covers the image pull, the reboot and the checks, but not the drain. */
const estimatedMsPerNode = 10 * minuteMs;
const minValidityMs = 60 * minuteMs;

/** Reports the doctor's talosconfig findings, and blocks if the certificate expires before the upgrade ends. */
function checkExpiry(input: PlanInput, draft: PlanDraft): readonly Finding[] {
  const { certificateNotAfter: notAfter, now, choices } = input;
  if (notAfter === null) {
    return [
      makeWarning(
        'expiry-unknown',
        'could not check when the client certificate expires',
        `run: ${input.advise(lookWithTalosctl(null, 'config', 'info'))}`,
      ),
    ];
  }
  const controlPlane = draft.nodes.find(({ role }) => role === 'controlplane')?.address ?? 'CONTROL-PLANE';
  const targets = getUpgradeTargets(draft).length;
  const needed = Math.max(minValidityMs, targets * (estimatedMsPerNode + choices.drainTimeout * 1000));
  return checkClientCertificate(input, controlPlane).findings.map((diagnosis) => {
    const isTooSoon = notAfter > now && notAfter < now + needed;
    const reason = isTooSoon
      ? `the client certificate expires on ${formatUtcDateTime(notAfter)}, too soon to upgrade ${pluralize(targets, 'node')}`
      : diagnosis.text;
    return makeFinding(
      isTooSoon || diagnosis.severity === 'bad' ? 'blocked' : 'warning',
      reason,
      formatRemedyClause(diagnosis, input.advise),
      { topics: diagnosis.key },
    );
  });
}

/** Checks that the client certificate stays valid until the upgrade is done. */
export const certificateCheck: UpgradeRule = (input, draft) => {
  const { certificateNotAfter: notAfter } = input;
  const passed = notAfter === null ? '' : `the client certificate is valid until ${formatUtcDateTime(notAfter)}`;
  return { passed, findings: checkExpiry(input, draft) };
};
