import { describe, expect, it } from 'vitest';
import { listDecidingReadings } from '../../../../source/domain/doctor/deciding-readings.ts';
import { listDnsHosts } from '../../../../source/domain/doctor/logs/host-dns.ts';
import { causesOf, every, iso, talos } from '../../../helpers/doctor-findings.ts';

const say = (minutes: number, text: string, fields: object): string =>
  talos(
    minutes,
    `${text} ${JSON.stringify({ component: 'controller-runtime', controller: 'network.Controller', ...fields })}`,
  );

describe('what Talos does and undoes', () => {
  const address = { address: 'fe80::12/64', link: 'eth0' };
  const listTexts = (
    times: readonly number[],
    texts: readonly string[],
    getFields = (_: number): object => address,
  ) => {
    const kernelLog = times.flatMap((minutes, index) => texts.map((text) => say(minutes, text, getFields(index))));
    return causesOf({ read: { intel: { kernelLog } } }).map(({ text }) => text);
  };
  const both = ['removed address', 'assigned address'];

  it('is a problem if it goes on, although it is logged as information', () => {
    expect(listTexts(every(0.1, 10, 0), both)).toEqual([
      'Talos keeps removing and adding the address fe80::12/64 on eth0',
    ]);
    const route = () => ({ destination: 'default', gateway: '10.0.0.1', link: 'eth0' });
    expect(listTexts(every(0.1, 10, 0), ['deleted route', 'created route'], route)).toEqual([
      'Talos keeps removing and adding the route default on eth0',
    ]);
  });

  it('is noticed in its first half minute, because the next round comes minutes later', () => {
    expect(listTexts(every(0.02, 20, 0), both)).toHaveLength(1);
  });

  it.each([
    ['it has happened a few times', every(0.1, 9, 0), both],
    ['a burst of a few seconds is over at the confirming read', every(0.02, 20, 10 / 60), both],
    ['it has stopped', every(0.1, 50, 4), both],
    ['a lease is renewed every hour', every(60, 20, 0), both],
    ['nothing is undone', every(0.1, 50, 0), ['assigned address']],
    ['nothing comes back', every(0.1, 50, 0), ['removed address']],
  ])('is no problem if %s', (_, times, texts) => {
    expect(listTexts(times, texts)).toEqual([]);
  });

  it('is no problem if it is another address each time', () => {
    expect(listTexts(every(0.1, 50, 0), both, (index) => ({ address: `10.0.0.${index}/32`, link: 'eth0' }))).toEqual(
      [],
    );
  });
});

describe('Talos’ DNS', () => {
  const host = '[fd54:616c:6f73:0:204f:5320:444e:531]:53';
  const id = 'kube-system/coredns-c5twl:coredns:0a1b';
  const pods = [{ id, isInPod: true, status: 'CONTAINER_RUNNING', namespace: 'k8s.io', name: '', image: '', pid: 1 }];
  const failToBind = (minutes: number): string =>
    say(minutes, 'ignoring ipv6 dns runner error', {
      controller: 'dns-resolve-cache',
      error: `error creating "udp6" packet conn: listen udp6 ${host}: bind: cannot assign requested address`,
    });
  const bindError = failToBind(20);
  const refuse = (minutes: number, upstream = host): string =>
    `${iso(minutes)} stdout F [ERROR] plugin/errors: 2 example.net. A: read udp [fd00::5]:40100->${upstream}: read: connection refused`;
  const diagnose = (kernelLog: readonly string[], coreDnsLog: readonly string[]) =>
    causesOf({ read: { intel: { pods, kernelLog, ...{ [`containerLog ${id}`]: coreDnsLog } } } });

  it('does not listen if it could not bind the address at which CoreDNS is refused', () => {
    const [cause = expect.unreachable(), ...others] = diagnose(
      [bindError, say(10, 'request failed', { error: 'timeout' })],
      [refuse(1)],
    );
    expect(others).toEqual([]);
    expect(cause.text).toBe('Talos’ DNS does not listen for pods: they resolve no outside name');
    expect(cause).toMatchObject({ hasFailed: true, evidence: [{ text: expect.stringContaining('bind') }] });
    expect(cause.steps).toMatchObject([{ action: 'reboot', node: { name: 'intel' } }]);
    expect(listDecidingReadings(cause)).toEqual([{ reading: 'containerLog', argument: id }]);
  });

  it.each([
    ['no pod uses IPv6', [bindError], []],
    ['another name server refuses CoreDNS', [bindError], [refuse(1, '10.0.0.1:53')]],
    ['the refusals have stopped', [bindError], [refuse(7)]],
    ['the refusals came before it', [failToBind(2)], [refuse(3)]],
    ['it has never failed to listen', [], [refuse(1)]],
  ])('is not blamed if %s', (_, kernelLog, coreDnsLog) => {
    expect(diagnose(kernelLog, coreDnsLog)).toEqual([]);
  });

  it('is looked for on the first three nodes that run CoreDNS', () => {
    const toApp = (key: string, ...nodes: string[]) => [key, { key, pods: nodes.map((node) => ({ node })) }] as const;
    const apps = new Map([toApp('Deployment home/web', 'e'), toApp('Deployment kube-system/coredns', ...'abcd')]);
    expect(listDnsHosts(apps as never)).toEqual(['a', 'b', 'c']);
    expect(listDnsHosts(null)).toEqual([]);
  });
});
