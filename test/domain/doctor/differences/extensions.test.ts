import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import type { VersionChange } from '../../../../source/domain/cluster/nodes/version-change.ts';
import { withUpgradeBlame } from '../../../../source/domain/doctor/causes/upgrades.ts';
import { completeFinding, type Remedy } from '../../../../source/domain/doctor/finding.ts';
import { commandsOf, printedAs } from '../../../helpers/advice.ts';
import { compareProblem, listShown, quoting, withDetails } from '../../../helpers/differences.ts';
import { crashingPod, minute, troubledApp, upgradeNode, withExtensions } from '../../../helpers/upgrades.ts';

const iscsiError = 'nsenter: failed to execute iscsiadm: No such file or directory';
const unknown = { next: 'Read its log.', isCauseUnknown: true } as const;
const known = { next: 'Correct the password.' };
const lose = (name: string) => ({
  kind: 'extension',
  id: name,
  from: { name },
  to: null,
  after: minute(0),
  at: minute(0),
});
const loss = ['iscsi-tools', 'util-linux-tools'].map(lose);
const bare = withExtensions(upgradeNode('intel', { upgraded: 0 }));
const intel = { ...bare, factChanges: loss };
const peers = (['ryzen', 'm1mac'] as const).map((name) => withExtensions(upgradeNode(name), 'iscsi-tools'));
const restore = 'talos-tui extensions add iscsi-tools util-linux-tools -n intel';

describe('a missing extension', () => {
  /** Returns null unless it gives the remedy. */
  function blame(host: NodeRecord, error: string, remedy: Remedy, since = 2, others = peers) {
    const problem = {
      ...remedy,
      since: minute(since),
      evidence: [{ label: 'log', text: 'exit 1' }, ...quoting(error).evidence],
    };
    const group = compareProblem(
      problem,
      [host.address],
      [host, ...others].map((node) => withDetails(node, {}, minute(60))),
    );
    return group.cause.steps?.[0]?.action !== 'change extensions'
      ? null
      : { shown: listShown(group), remedy: { next: group.cause.next, steps: group.cause.steps ?? [] } };
  }

  it('is restored with all that went with it, if the error names it, however much later', () => {
    expect(blame(intel, iscsiError, known, 5000)).toEqual({
      shown: [expect.stringMatching(/^the extensions iscsi-tools(,| and) util-linux-tools were there until/)],
      remedy: { next: expect.stringMatching(/^Add/), steps: printedAs(restore) },
    });
  });

  it('is suspected of a failure with no other cause, only if that began at about the same time', () => {
    expect(blame(intel, 'exit 1', unknown)?.remedy).toEqual({
      next: expect.stringMatching(/^If that is the cause/),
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

  it('is removed again if it is new', () => {
    const gain = { ...lose('zfs'), from: null, to: { name: 'zfs' } };
    expect(commandsOf(blame({ ...bare, factChanges: [gain] }, 'exit 1', unknown)?.remedy)).toBe(
      'talos-tui extensions remove zfs -n intel',
    );
  });

  it('is named by the first telling word of its name, in any line', () => {
    const others = [withExtensions(upgradeNode('ryzen'), 'nonfree-kmod-nvidia-lts', 'zfs')];
    const find = (error: string) => blame(bare, error, known, 0, others)?.shown;
    expect(find('no NVIDIA driver')).toEqual(['only this node lacks the extension nonfree-kmod-nvidia-lts']);
    expect(find('zfs: command not found')).toEqual(['only this node lacks the extension zfs']);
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
      commandsOf(
        compareProblem(
          { ...withUpgradeBlame(finding, [app], { now: minute(5) }), pods: [], concerns: [host.address] },
          [null],
          [...peers, host].map((node) => withDetails(node)),
        ).cause,
      );
    expect([run(intel), run(bare)]).toEqual([restore, 'talos-tui upgrade --to v1.13.3']);
  });
});
