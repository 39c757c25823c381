import type { Advise } from '../../domain/advice/steps.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { type ReleaseNotice, shouldShowNotice } from '../../domain/releases/notices.ts';
import { describeReleaseListDate, describeVersionState } from '../../domain/releases/version-lag.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import { selectAdvise } from '../../state/advice.ts';
import { getNodeReleaseNotices } from '../../state/release-notices.ts';
import { upgradeCommandText, upgradeKeyHint } from '../releases.ts';
import type { SheetSection } from '../sheet.ts';
import { type ReadingRequest, readingRequest } from './reading-requests.ts';
import { accessSection, getPermissionsByCommand, rolesSection } from './security-access.ts';
import {
  bootAndKernelSection,
  diskEncryptionSection,
  getSecurityState,
  getVolumeEncryptions,
  kernelArgsFileReading,
  kernelArgsResourceReading,
  mountEncryptionReading,
  remedyDetail,
  type SecurityItem,
  securityColumns,
  securityItemRow,
  volumeEncryptionReading,
  warningStatusText,
} from './security-machine.ts';
import type { TabDefinition, TabInput } from './tab.ts';

/** Older Talos versions report the same data through different commands. */
function selectReadingsForVersion(node: NodeRecord | null): {
  readonly kernel: ReadingRequest;
  readonly volumes: ReadingRequest;
} {
  const version = node ? getTalosVersion(node) : null;
  return {
    kernel: hasFeature('cmdlineResource', version) === false ? kernelArgsFileReading : kernelArgsResourceReading,
    volumes: hasFeature('diskResources', version) === false ? mountEncryptionReading : volumeEncryptionReading,
  };
}

function summaryText(input: TabInput): string {
  const { roles } = input.cluster;
  const state = getLastValue(input.read('securityState').loaded);
  const volumes = getVolumeEncryptions(input);
  const encrypted = (volumes ?? []).filter(({ provider }) => provider !== null);
  return [
    roles === null ? 'role unknown' : `as ${roles.join(', ') || 'nobody'}`,
    ...(state === null ? [] : [`secure boot ${state.secureBoot ? 'on' : 'off'}`]),
    ...(volumes === null ? [] : [`${encrypted.length} of ${pluralize(volumes.length, 'volume')} encrypted`]),
  ].join(' · ');
}

/** A release never gets a check mark, because even the latest patch is not known to be secure. */
function releaseItem(notice: ReleaseNotice, advise: Advise): SecurityItem {
  const { product } = notice;
  const state = `${describeVersionState(notice)} (${describeReleaseListDate(notice)})`;
  const next = `${upgradeKeyHint()}, or run: ${upgradeCommandText(notice, advise)}`;
  return {
    what: product,
    status: shouldShowNotice(notice) ? warningStatusText(state) : { glyph: '–', text: state },
    from: product === 'Talos' ? 'version' : null,
    details: shouldShowNotice(notice) ? [remedyDetail(next)] : [],
  };
}

function releasesSections({ cluster, node }: TabInput): readonly SheetSection[] {
  const rows = getNodeReleaseNotices(cluster, node).map((notice) =>
    securityItemRow(releaseItem(notice, selectAdvise(cluster)), node, selectAdvise(cluster)),
  );
  return rows.length === 0
    ? []
    : [{ key: 'releases', title: 'Releases', columns: securityColumns, rows, from: [], none: '' }];
}

export const securityTab: TabDefinition = {
  everyMs: 60_000,
  live: () => [['config', 'info']],
  facts: ['version', 'kubernetesVersion'],
  readings(_, node) {
    const { kernel, volumes } = selectReadingsForVersion(node);
    return [readingRequest('securityState'), kernel, volumes];
  },
  sheet(input) {
    const { kernel, volumes } = selectReadingsForVersion(input.node);
    const statusSections = [
      accessSection(input),
      bootAndKernelSection(input, kernel),
      diskEncryptionSection(input, volumes),
    ];
    return {
      summary: summaryText(input),
      sections: [...releasesSections(input), ...statusSections, rolesSection(input.cluster)],
      // The problems are repeated, so that they appear above all sections.
      notes: statusSections.flatMap(({ rows }) => rows.flatMap(({ note }) => note ?? [])),
    };
  },
  json(input) {
    const { roles, certificateNotAfter } = input.cluster;
    const { kernel } = selectReadingsForVersion(input.node);
    const protection =
      kernel === kernelArgsFileReading ? input.read('kernelProtectionFile') : input.read('kernelProtection');
    return {
      talosconfig: {
        roles,
        certificateNotAfter: certificateNotAfter === null ? null : new Date(certificateNotAfter).toISOString(),
        may: getPermissionsByCommand(input.cluster),
      },
      securityState: getSecurityState(input),
      kernelArguments: getLastValue(protection.loaded),
      volumes: getVolumeEncryptions(input),
      releases: getNodeReleaseNotices(input.cluster, input.node),
    };
  },
};
