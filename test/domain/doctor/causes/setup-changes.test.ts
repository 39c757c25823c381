import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import type { SetupChange } from '../../../../source/domain/cluster/nodes/setup-change.ts';
import type { VersionChange } from '../../../../source/domain/cluster/nodes/version-change.ts';
import { listChangesBeforeProblem } from '../../../../source/domain/doctor/causes/changes-before.ts';
import { withLeads } from '../../../../source/domain/doctor/causes/finding-groups.ts';
import { blameMissingExtensions } from '../../../../source/domain/doctor/causes/setup-changes.ts';
import { withUpgradeBlame } from '../../../../source/domain/doctor/causes/upgrades.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { completeFinding, type Remedy } from '../../../../source/domain/doctor/finding.ts';
import { commandsOf, printedAs } from '../../../helpers/advice.ts';
import { crashingPod, minute, troubledApp, upgradeNode, withExtensions } from '../../../helpers/upgrades.ts';

const iscsiError = 'nsenter: failed to execute iscsiadm: No such file or directory';
const unknown = { next: 'Read its log.', isCauseUnknown: true } as const;
const known = { next: 'Correct the password.' };
const loss = { part: 'extensions', at: minute(0), lost: ['iscsi-tools', 'util-linux-tools'], gained: [] } as const;
const bare = withExtensions(upgradeNode('intel', { upgraded: 0 }));
const intel = { ...bare, setupChanges: [loss] };
const peers = (['ryzen', 'm1mac'] as const).map((name) => withExtensions(upgradeNode(name), 'iscsi-tools'));
const restore = 'talos-tui extensions add iscsi-tools util-linux-tools -n intel';

describe('a missing extension', () => {
  const blame = (host: NodeRecord, error: string, remedy: Remedy, since = 2, others = peers) =>
    blameMissingExtensions({ host, nodes: [host, ...others], errors: [error], since: minute(since) }, remedy);

  it('is restored with all that went with it, if the error names it, however much later', () => {
    expect(blame(intel, iscsiError, known, 5000)).toEqual({
      evidence: {
        kind: 'change',
        label: 'changed',
        text: expect.stringContaining('without the extensions iscsi-tools'),
      },
      remedy: { next: expect.stringMatching(/^Restore/), steps: printedAs(restore) },
    });
  });

  it('is suspected of a failure with no other cause, only if that began at about the same time', () => {
    expect(blame(intel, 'exit 1', unknown)?.remedy).toEqual({
      next: expect.stringMatching(/^If the application worked before/),
      steps: printedAs(restore),
    });
    expect(blame(intel, 'exit 1', unknown, 20)).toBeNull();
    expect(blame(intel, 'exit 1', unknown, -40)).toBeNull();
    expect(blame(intel, 'password authentication failed', known)).toBeNull();
  });

  it('is known from the other nodes if nobody saw it go, and only if they all have it', () => {
    expect(commandsOf(blame(bare, iscsiError, unknown)?.remedy)).toBe('talos-tui extensions add iscsi-tools -n intel');
    expect(blame(bare, 'exit 1', unknown)).toBeNull();
    expect(blame(bare, iscsiError, unknown, 2, [...peers, withExtensions(upgradeNode('ryzen'))])).toBeNull();
  });

  it('is suspected up to half an hour after the drain that began the failure', () => {
    expect(commandsOf(blame(intel, 'exit 1', unknown, -20)?.remedy)).toBe(restore);
  });

  it('is not suspected if the node has only got more, or only a new address', () => {
    const gain = { ...loss, lost: [], gained: ['zfs'] };
    const address = { part: 'address', at: minute(0), from: '192.0.2.7', to: '192.0.2.77' } as const;
    expect(blame({ ...bare, setupChanges: [gain] }, 'exit 1', unknown)).toBeNull();
    expect(commandsOf(blame({ ...bare, setupChanges: [address, loss] }, 'exit 1', unknown)?.remedy)).toBe(restore);
  });

  it('is named by the first telling word of its name, in any line', () => {
    const others = [withExtensions(upgradeNode('ryzen'), 'nonfree-kmod-nvidia-lts', 'zfs')];
    const failure = { host: bare, nodes: [bare, ...others], since: 0 };
    const find = (error: string) => blameMissingExtensions({ ...failure, errors: ['exit 1', error] }, known)?.evidence;
    expect(find('no NVIDIA driver')).toEqual({
      label: 'differs',
      text: 'only intel lacks the extension nonfree-kmod-nvidia-lts',
    });
    expect(find('zfs: command not found')?.text).toMatch(/extension zfs$/);
  });

  it('is unknown while the extensions have not been read', () => {
    const unread = { ...bare, facts: { ...bare.facts, extensions: loadingState } };
    expect(blame(unread, iscsiError, unknown)).toBeNull();
  });

  it('is not named by a common word', () => {
    expect(blame(intel, 'util.go:12: no such host', known)).toBeNull();
  });

  it.each([
    ['blk_update_request: I/O error, dev nvme0n1, sector 8', unknown],
    ['nvme nvme0: I/O 12 QID 3 timeout, aborting', unknown],
    ['open /dev/nvme0n1: no such file or directory', known],
    ['docker.io/cloudflare/cloudflared:2027.1: not found', known],
    ['secret "cloudflared" not found', known],
    ['open /etc/cloudflared/config.yml: no such file or directory', known],
    ['iscsiadm: login failed: authorization failure', known],
  ])('is not blamed for "%s"', (error, remedy) => {
    const others = [withExtensions(upgradeNode('ryzen'), 'nvme-cli', 'cloudflared', 'iscsi-tools')];
    expect(blame(bare, error, remedy, 2, others)).toBeNull();
  });

  it.each([
    ['exec: "nvme": executable file not found in $PATH', known, 'nvme-cli'],
    ['fork/exec /usr/local/sbin/iscsiadm: no such file or directory', known, 'iscsi-tools'],
    ['no runtime for "nvidia" is configured', known, 'nvidia-container-toolkit-lts'],
    ['iscsiadm: cannot connect to iscsid', unknown, 'iscsi-tools'],
  ])('is blamed for "%s"', (error, remedy, name) => {
    const others = [withExtensions(upgradeNode('ryzen'), 'nvme-cli', 'nvidia-container-toolkit-lts', 'iscsi-tools')];
    expect(commandsOf(blame(bare, error, remedy, 2, others)?.remedy)).toBe(`talos-tui extensions add ${name} -n intel`);
  });

  it('replaces the advice to go back to the old version, which would lack it too', () => {
    const app = troubledApp(1, [crashingPod('intel', 1)], {
      blame: { node: 'intel', change: intel.versionChange as VersionChange, isProven: true },
    });
    const finding = completeFinding({ name: 'pods', text: '', since: minute(1), ...unknown }, null);
    const run = (host: NodeRecord) =>
      commandsOf(withUpgradeBlame(finding, [app], { nodes: [...peers, host], now: minute(5) }));
    expect([run(intel), run(bare)]).toEqual([restore, 'talos-tui upgrade --to v1.13.3']);
  });
});

describe('the row of what changed on a node', () => {
  function explain(setupChanges: readonly SetupChange[], remedy: Remedy, since = 2) {
    const node = { ...upgradeNode('intel'), setupChanges };
    const cause = completeFinding({ name: 'service', text: '', since: minute(since), ...remedy }, node.address);
    const diagnosed = { node, getDetail: () => loadingState } as unknown as DiagnosedNode;
    const before = listChangesBeforeProblem({ cause, addresses: [node.address] }, [], [diagnosed], minute(60));
    return withLeads(cause, [
      { key: '', cause, each: [cause], nodes: [], addresses: [], follows: [], before, ruledOut: null },
    ]);
  }
  const kubelet = { part: 'kubelet', at: minute(0), from: 'v1.34.1', to: 'v1.35.0' } as const;
  const address = { part: 'address', at: minute(0), from: '192.0.2.7', to: '192.0.2.77' } as const;

  it('offers the way back if nothing else explains the problem', () => {
    expect(explain([kubelet], unknown)).toMatchObject({
      evidence: [{ label: 'changed', text: expect.stringContaining('kubelet v1.34.1 → v1.35.0') }],
      steps: printedAs(expect.stringContaining('--to v1.34.1')),
    });
    expect(explain([address], unknown).next).toMatch(/give it 192\.0\.2\.7 again/);
  });

  it('undoes a change of the extensions in either direction', () => {
    expect(commandsOf(explain([loss], unknown))).toBe(restore);
    expect(commandsOf(explain([{ ...loss, lost: [], gained: ['zfs'] }], unknown))).toBe(
      'talos-tui extensions remove zfs -n intel',
    );
  });

  it('keeps the cure of a known cause', () => {
    expect(explain([kubelet], known)).toMatchObject({ evidence: [{ label: 'changed' }], next: known.next });
  });

  it('is left out if the node worked for a while after the change', () => {
    expect(explain([kubelet], unknown, 20)).toMatchObject({ evidence: [], next: unknown.next });
  });
});
