import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { defaultActionTimings } from '../../../source/state/actions/options.ts';
import { updateStore } from '../../../source/state/store.ts';
import { AppError } from '../../../source/text/errors.ts';
import { intel, m1mac, ryzen, serviceRequest } from '../../domain/actions/lab.ts';
import { createAddresses } from '../../helpers/addresses.ts';
import { answer as answerOf } from '../../helpers/fake-runner.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { answered, startActionsLab, wordsOf } from './lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const restart = serviceRequest('kubelet', 'restart', intel);

/** What the real talosctl 1.13.3 answered, of which these words are part. */
const recorded = (scenario: string, ...words: readonly string[]) => {
  const found = readRecordings('v1.13.3', scenario).find(({ argv }) => words.every((word) => argv.includes(word)));
  if (!found) throw new Error(`no recording of ${words.join(' ')}`);
  return answerOf(found);
};

it('a cluster that was just read is not read again for the question, but it is for the command', async () => {
  const lab = await startActionsLab();
  const readNow = vi.spyOn(lab.feed, 'readNow');
  expect(lab.actions.begin(restart, true)).toBeNull();
  const asked = await lab.until('confirming');
  expect(readNow).not.toHaveBeenCalled();
  lab.actions.confirm(asked.ticket, 'intel');
  await lab.until('watching');
  expect(readNow).toHaveBeenCalledOnce();
});

it('a question that has expired reads the cluster again, even if the first did not', async () => {
  const lab = await startActionsLab();
  lab.actions.begin(restart, true);
  const asked = await lab.until('confirming');
  await vi.advanceTimersByTimeAsync(defaultActionTimings.question);
  expect(lab.actions.confirm(asked.ticket, 'intel')).toBe(false);
  expect(lab.request().progress[0]).toMatchObject({ state: 'checking', text: 'reading all nodes again' });
});

it('a restart is rechecked, confirmed, run, watched until healthy, and audit-logged', async () => {
  const lab = await startActionsLab();
  expect(lab.actions.begin(restart)).toBeNull();
  expect(lab.request().progress[0]).toMatchObject({ state: 'checking', text: 'reading all nodes again' });
  const asked = await lab.until('confirming');
  expect(lab.changes).toEqual([]);
  expect(lab.actions.confirm(asked.ticket, 'y')).toBe(false);
  expect(lab.actions.confirm(asked.ticket - 1, 'intel')).toBe(false);
  expect(lab.actions.confirm(asked.ticket, 'intel')).toBe(true);
  await lab.until('watching');
  expect(lab.changes).toEqual([`service kubelet restart -n ${intel} -e ${ryzen}`]);
  const reported = new Set<string | null>();
  const unsubscribe = lab.actions.subscribe(() => reported.add(lab.request().progress[0]?.text ?? null));
  const done = await lab.until('over');
  unsubscribe();
  expect(wordsOf(done)).toEqual([['done', 'kubelet is running and healthy']]);
  expect([...reported].some((words) => words?.includes('Started task kubelet'))).toBe(true);
  const what = `talosctl -e ${ryzen} -n ${intel} service kubelet restart`;
  expect(lab.notes).toEqual([
    [intel, what, 'begun'],
    [intel, what, 'exit code 0'],
  ]);
  lab.actions.close();
  expect(lab.actions.getState()).toBeNull();
});

describe('an address that can move to another machine', () => {
  const moving = '192.168.1.100';

  /** As far as the cluster knows, it is the only address of intel. */
  async function startOnMoving() {
    const addresses = createAddresses();
    addresses.holders.set(moving, intel).set(intel, null);
    addresses.listed.set(intel, [moving]);
    addresses.peers.set(intel, moving);
    const lab = await startActionsLab({ nodes: [moving, ryzen], source: 'configuration', addresses });
    return { lab, addresses };
  }

  it('blocks the restart if it moves after the node is selected', async () => {
    const { lab, addresses } = await startOnMoving();
    const request = serviceRequest('kubelet', 'restart', moving);
    expect(lab.actions.plan(request).steps[0]).toMatchObject({ name: 'kubelet on intel' });
    expect(lab.actions.begin(request)).toBeNull();
    addresses.holders.set(moving, m1mac);
    const state = await lab.until('failed');
    expect(state.progress[0]?.text).toContain('192.168.1.100 now points to ');
    expect(state.progress[0]?.text).toContain('not to intel');
    expect(lab.changes).toEqual([]);
  });

  it('blocks the restart if it moves during the confirmation', async () => {
    const { lab, addresses } = await startOnMoving();
    lab.actions.begin(serviceRequest('kubelet', 'restart', moving));
    const asked = await lab.until('confirming');
    addresses.holders.set(moving, m1mac);
    expect(lab.actions.confirm(asked.ticket, 'intel')).toBe(true);
    const state = await lab.until('failed');
    expect(state.progress[0]?.text).toContain('192.168.1.100 now points to another machine, not to intel');
    expect(lab.changes).toEqual([]);
  });

  it('allows the restart if it still points to the same machine', async () => {
    const { lab } = await startOnMoving();
    const state = await lab.complete(serviceRequest('kubelet', 'restart', moving));
    expect(wordsOf(state)).toEqual([['done', 'kubelet is running and healthy']]);
  });
});

describe('a virtual IP, while neither discovery nor etcd lists an address', () => {
  const virtual = '192.168.1.100';
  const request = serviceRequest('kubelet', 'restart', virtual);

  /** @param kubelet - what intel says of its kubelet's address; null: nothing */
  async function startOnVirtual(kubelet: string | null, platform = 'metal') {
    const addresses = createAddresses();
    addresses.holders.set(virtual, intel);
    for (const machine of [ryzen, intel, m1mac]) addresses.listed.set(machine, null);
    const withoutEtcd = recorded('bootstrap', 'etcd', 'members');
    const lab = await startActionsLab({
      nodes: [virtual],
      source: 'configuration',
      scenario: { platform },
      addresses,
      intercept: async ({ command }, answer) => (command.join(' ') === 'etcd members' ? withoutEtcd : answer()),
    });
    const reported = recorded('real-healthy', 'get', 'nodeips');
    lab.intercept = async (call, answer) => {
      if (call.command[1] !== 'nodeips' || kubelet === null) return answer();
      const stdout = reported.stdout
        .replace('"node": "10.77.0.11"', `"node": "${call.nodes[0]}"`)
        .replace('"10.77.0.11"\n', `"${kubelet}"\n`);
      return { ...reported, stdout };
    };
    return { lab, addresses };
  }

  it("sends the command and the follow-up check to the machine's own address", async () => {
    const { lab, addresses } = await startOnVirtual(intel);
    const { intercept } = lab;
    lab.intercept = (call, answer) => {
      if (call.command[2] === 'restart') addresses.holders.set(virtual, m1mac);
      return intercept(call, answer);
    };
    const done = await lab.complete(request);
    expect(lab.changes).toEqual([`service kubelet restart -n ${intel} -e ${ryzen}`]);
    expect(wordsOf(done)).toEqual([['done', 'kubelet is running and healthy']]);
  });

  it("also uses the machine's own address instead of an Azure load balancer address", async () => {
    const { lab } = await startOnVirtual(intel, 'azure');
    const { intercept } = lab;
    lab.intercept = async (call, answer) => {
      const reported = await intercept(call, answer);
      if (call.command[1] !== 'addresses') return reported;
      const stdout = reported.stdout
        .replaceAll(`"${intel}/24"`, `"${virtual}/32"`)
        .replaceAll(/"linkName": "(?!lo")[^"]+"/g, '"linkName": "external"');
      return { ...reported, stdout };
    };
    await lab.complete(request);
    expect(lab.changes).toEqual([`service kubelet restart -n ${intel} -e ${ryzen}`]);
  });

  it('changes nothing if the machine reports no address of its own', async () => {
    const { lab } = await startOnVirtual(null);
    lab.actions.begin(request);
    const { progress } = await lab.until('failed');
    expect(progress[0]?.text).toBe(
      `${virtual} may move to another machine at any time, and intel has no known address of its own; find one with talosctl get addresses, and use it: -n ADDRESS`,
    );
    expect(lab.changes).toEqual([]);
  });

  it('changes nothing if the virtual IP moves between the lookups', async () => {
    const { lab, addresses } = await startOnVirtual(m1mac);
    const { intercept } = lab;
    lab.intercept = (call, answer) => {
      if (call.command[1] === 'nodeips') addresses.holders.set(virtual, m1mac);
      return intercept(call, answer);
    };
    lab.actions.begin(request);
    const { progress } = await lab.until('failed');
    expect(progress[0]?.text).toContain('intel has no known address of its own');
    expect(lab.changes).toEqual([]);
  });
});

it("sends a change to the node's own address when the node is configured by DNS name", async () => {
  const addresses = createAddresses();
  addresses.holders.set('cluster.lan', intel);
  const lab = await startActionsLab({ nodes: ['cluster.lan', ryzen], source: 'configuration', addresses });
  await lab.complete(serviceRequest('kubelet', 'restart', 'cluster.lan'));
  expect(lab.changes).toEqual([`service kubelet restart -n ${intel} -e ${ryzen}`]);
});

it('changes nothing via a virtual IP that looks static, if the machine responds nowhere else', async () => {
  const virtual = '192.168.1.100';
  const addresses = createAddresses();
  addresses.holders.set(virtual, intel).set(intel, null);
  // As keepalived sets it: with the network.
  addresses.listed.set(intel, [virtual, intel]);
  const lab = await startActionsLab({ nodes: [virtual, ryzen], source: 'configuration', addresses });
  lab.actions.begin(serviceRequest('kubelet', 'restart', virtual));
  const { progress } = await lab.until('failed');
  expect(progress[0]?.text).toContain(`${virtual} may move to another machine at any time`);
  expect(lab.changes).toEqual([]);
});

it('restarts a service on several nodes in turn, confirming each separately', async () => {
  const lab = await startActionsLab();
  const state = await lab.complete(serviceRequest('kubelet', 'restart', ryzen, m1mac));
  expect(wordsOf(state).map(([how]) => how)).toEqual(['done', 'done']);
  expect(lab.changes).toEqual([
    `service kubelet restart -n ${ryzen} -e ${intel}`,
    `service kubelet restart -n ${m1mac} -e ${ryzen}`,
  ]);
});

describe('an extension service without a health check', () => {
  const changes = createHomelabScenario(0).nodes.map((node) =>
    node.address === intel
      ? {
          ...node,
          extensions: [
            ...node.extensions,
            { name: 'iscsi-tools', version: 'v0.1.6', description: 'iSCSI', services: ['ext-iscsid'] },
          ],
        }
      : node,
  );

  it('can be stopped, and counts as started after running for 5 s', async () => {
    const lab = await startActionsLab({ scenario: { nodes: changes } });
    expect(wordsOf(await lab.complete(serviceRequest('ext-iscsid', 'stop', intel)))).toEqual([
      ['done', 'ext-iscsid is stopped'],
    ]);
    lab.actions.close();
    const begun = Date.now();
    expect(wordsOf(await lab.complete(serviceRequest('ext-iscsid', 'start', intel)))).toEqual([
      ['done', 'ext-iscsid is running (no health check)'],
    ]);
    expect(Date.now() - begun).toBeGreaterThanOrEqual(5000);
    expect(lab.changes).toEqual([
      `service ext-iscsid stop -n ${intel} -e ${ryzen}`,
      `service ext-iscsid start -n ${intel} -e ${ryzen}`,
    ]);
  });
});

it('a failed restart pauses the remaining nodes until it is retried or skipped', async () => {
  const lab = await startActionsLab({ faults: [{ name: 'service-fails', node: intel }] });
  lab.actions.begin(serviceRequest('kubelet', 'restart', intel, ryzen));
  const asked = await lab.until('confirming');
  lab.actions.confirm(asked.ticket, 'intel');
  const failed = await lab.until('failed');
  expect(failed.progress[0]?.text).toMatch(/^kubelet failed: .*; press l for its log$/);
  await vi.advanceTimersByTimeAsync(300_000);
  expect(lab.changes).toHaveLength(1);
  lab.actions.retry();
  await lab.until('confirming');
  expect(lab.changes).toHaveLength(1);
  lab.actions.skip();
  expect((await lab.until('confirming')).at).toBe(1);
});

describe('a service action is refused', () => {
  it('by Talos, and fails immediately with its error message', async () => {
    const lab = await startActionsLab();
    lab.intercept = (call, answer) =>
      call.command[2] === 'restart' ? answered(recorded('actions', 'apid', 'stop')) : answer();
    lab.actions.begin(restart);
    lab.actions.confirm((await lab.until('confirming')).ticket, 'intel');
    const { progress } = await lab.until('failed');
    expect(progress[0]?.text).toContain('service "apid" doesn\'t support stop operation via API');
    expect(lab.notes.at(-1)?.[2]).toBe('exit code 1');
  });

  it("for lack of permission, with the server's error message", async () => {
    const lab = await startActionsLab();
    lab.intercept = (call, answer) =>
      call.command[2] === 'restart' ? answered(recorded('role-reader', 'reboot')) : answer();
    lab.actions.begin(restart);
    lab.actions.confirm((await lab.until('confirming')).ticket, 'intel');
    expect((await lab.until('failed')).progress[0]?.text).toBe('Talos does not allow it: not authorized');
  });

  it('up front for a missing role, read-only mode, an empty selection or an active run', async () => {
    const lab = await startActionsLab();
    updateStore(lab.store, (state) => ({ ...state, roles: ['os:reader'] }));
    expect(lab.actions.begin(restart)).toBe(
      'the talosconfig has os:reader, starting or stopping a service needs os:operator or os:admin',
    );
    updateStore(lab.store, (state) => ({ ...state, roles: ['os:admin'], readOnly: true }));
    expect(lab.actions.begin(restart)).toBe('this context is read-only');
    updateStore(lab.store, (state) => ({ ...state, readOnly: false }));
    expect(lab.actions.begin(serviceRequest('kubelet', 'restart'))).toBe('nothing is selected');
    lab.getBusyReason = (address) => (address === intel ? 'intel is being upgraded' : null);
    expect(lab.actions.begin(restart)).toBe('intel is being upgraded');
    expect(lab.actions.plan(restart).steps[0]?.blocked).toEqual(['intel is being upgraded']);
    expect(lab.actions.getState()).toBeNull();
    expect(lab.changes).toEqual([]);
  });

  it('when the session becomes read-only during the confirmation', async () => {
    const lab = await startActionsLab();
    lab.actions.begin(restart);
    const asked = await lab.until('confirming');
    updateStore(lab.store, (state) => ({ ...state, readOnly: true }));
    expect(lab.actions.confirm(asked.ticket, 'intel')).toBe(false);
    expect((await lab.until('failed')).progress[0]?.text).toContain('read-only');
    expect(lab.changes).toEqual([]);
  });

  it('by the pre-check, which reports the problem and a remedy', async () => {
    const lab = await startActionsLab();
    lab.runner.fault({ name: 'node-refused', node: intel });
    lab.actions.begin(restart);
    const { progress, plan } = await lab.until('failed');
    expect(progress[0]?.text).toMatch(/^intel is not responding: .*; bring it back first$/);
    expect(plan.steps[0]?.blocked).toHaveLength(1);
    lab.runner.clear();
    lab.actions.retry();
    await lab.until('confirming');
  });

  it('while another action is in progress', async () => {
    const lab = await startActionsLab();
    lab.actions.begin(restart);
    expect(lab.actions.begin(serviceRequest('kubelet', 'restart', ryzen))).toBe('restart kubelet is still in progress');
    lab.actions.close();
    expect(lab.actions.getState()).toBeNull();
    expect(lab.actions.begin(serviceRequest('kubelet', 'restart', ryzen))).toBeNull();
  });

  it('when the audit log cannot be written', async () => {
    const lab = await startActionsLab();
    lab.actions.begin(restart);
    const asked = await lab.until('confirming');
    lab.noteProblem = new AppError('other', 'the audit log cannot be written');
    lab.actions.confirm(asked.ticket, 'intel');
    expect((await lab.until('failed')).progress[0]?.text).toContain('not run: ');
    expect(lab.changes).toEqual([]);
  });
});

describe('a lost connection', () => {
  const timeout = { kind: 'timeout', message: 'no response within 120 s', hint: null } as const;

  it('after the restart: success is confirmed by checking the service', async () => {
    const lab = await startActionsLab();
    lab.intercept = async (call, answer) => {
      const own = await answer();
      return call.command[2] === 'restart' ? { ...own, stdout: '', exitCode: null, failure: timeout } : own;
    };
    lab.actions.begin(restart);
    lab.actions.confirm((await lab.until('confirming')).ticket, 'intel');
    expect((await lab.until('watching')).progress[0]?.text).toMatch(/^the response was lost|^Running/);
    expect(wordsOf(await lab.until('over'))).toEqual([
      [
        'done',
        expect.stringMatching(
          /^the response was lost; checked again: kubelet was restarted \d s after the request and is running and healthy$/,
        ),
      ],
    ]);
    expect(lab.notes.at(-1)?.[2]).toBe('no response within 120 s');
  });

  it('before the restart: reports that the service has not changed', async () => {
    const lab = await startActionsLab();
    const stderr =
      'error starting service: 1 error occurred:\n\t* rpc error: code = Unavailable desc = error reading from server: EOF\n\n';
    lab.intercept = (call, answer) => (call.command[2] === 'restart' ? answered({ stderr, exitCode: 1 }) : answer());
    lab.actions.begin(restart);
    lab.actions.confirm((await lab.until('confirming')).ticket, 'intel');
    const { progress } = await lab.until('failed');
    expect(progress[0]?.text).toMatch(
      /^the response was lost \(.*EOF.*\); not done after 2 min: kubelet has not changed yet: .*; press l for its log$/,
    );
  });

  it('while watching: keeps polling until the node responds', async () => {
    const lab = await startActionsLab();
    lab.actions.begin(restart);
    lab.actions.confirm((await lab.until('confirming')).ticket, 'intel');
    await lab.until('watching');
    lab.runner.fault({ name: 'node-refused', node: intel });
    await vi.advanceTimersByTimeAsync(20_000);
    expect(lab.request().progress[0]).toMatchObject({
      state: 'watching',
      text: 'its node is not responding',
    });
    lab.runner.clear();
    expect(wordsOf(await lab.until('over'))).toEqual([['done', 'kubelet is running and healthy']]);
  });
});

it('a stale confirmation is rejected, and the checks run again', async () => {
  const lab = await startActionsLab();
  lab.actions.begin(restart);
  const asked = await lab.until('confirming');
  await vi.advanceTimersByTimeAsync(600_000);
  expect(lab.actions.confirm(asked.ticket, 'intel')).toBe(false);
  expect(lab.request().progress[0]?.state).toBe('checking');
  const again = await lab.until('confirming');
  expect(lab.actions.confirm(again.ticket, 'intel')).toBe(true);
});

it('closing mid-action finishes the current node and skips the rest', async () => {
  const lab = await startActionsLab();
  lab.actions.begin(serviceRequest('kubelet', 'restart', intel, ryzen));
  lab.actions.confirm((await lab.until('confirming')).ticket, 'intel');
  lab.actions.close();
  expect(lab.request()).toMatchObject({ isOver: true });
  expect(lab.actions.begin(restart)).toBe('restart kubelet is still in progress');
  while (lab.request().progress[0]?.state !== 'done') await vi.advanceTimersByTimeAsync(100);
  expect(lab.request().progress[1]?.state).toBe('skipped');
  expect(lab.changes).toHaveLength(1);
});

it("skipping a node during its check discards the check's result", async () => {
  const lab = await startActionsLab();
  lab.actions.begin(serviceRequest('kubelet', 'restart', intel, ryzen));
  lab.actions.skip();
  expect(lab.request().at).toBe(1);
  const asked = await lab.until('confirming');
  expect(asked.progress.map(({ state }) => state)).toEqual(['skipped', 'confirming']);
});

it('starts no action once talos-tui is quitting', async () => {
  const lab = await startActionsLab();
  lab.actions.begin(restart);
  const asked = await lab.until('confirming');
  lab.actions.stop();
  lab.actions.confirm(asked.ticket, 'intel');
  await vi.advanceTimersByTimeAsync(10_000);
  expect(lab.changes).toEqual([]);
  expect(lab.actions.begin(restart)).toBe('talos-tui is quitting');
});
