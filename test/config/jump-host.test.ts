import { describe, expect, it } from 'vitest';
import { resolveJumpHost } from '../../source/config/resolve.ts';
import { type ConfigInput, configSchema } from '../../source/config/schema.ts';

const of = (jump: string | undefined, config: ConfigInput = {}, context: string | null = 'homelab') =>
  resolveJumpHost({ jump }, configSchema.parse(config), context);

describe('the jump host', () => {
  it.each([
    ['kim@host', 'kim@host', null],
    ['kim@host:2222', 'kim@host', 2222],
    ['bastion', 'bastion', null],
    // Of a domain, and of bastions that are told whom and where to.
    ['kim@corp.example@bastion:2222', 'kim@corp.example@bastion', 2222],
    ['CORP\\kim@bastion', 'CORP\\kim@bastion', null],
    ['kim%corp#2:root@10.0.0.7@bastion:22', 'kim%corp#2:root@10.0.0.7@bastion', 22],
    ['kim@[fd00::1]:22', 'kim@fd00::1', 22],
    ['kim@[fd00::1]', 'kim@fd00::1', null],
    ['kim@fd00::1', 'kim@fd00::1', null],
  ])('is parsed from --jump %s', (jump, destination, port) => {
    expect(of(jump)).toEqual({
      destination,
      port,
      mode: 'remote',
      mayForward: true,
      talosctlPath: 'talosctl',
      talosconfig: null,
    });
  });

  it.each([
    '-oProxyCommand=id',
    'kim@host:0',
    'kim@host:70000',
    'a b',
    '',
    'kim@host;id',
    "h'x",
    'kim\\@host',
    '$USER@host',
    '@host',
  ])('is rejected for --jump %s', (jump) => expect(() => of(jump)).toThrow('--jump: found'));

  it('may fall back to forwarding only if no setting requires a remote talosctl', () => {
    const jumpHost = { destination: 'bastion', talosconfig: '.talos/config' };
    expect(of('bastion', { jumpMode: 'remote' })?.mayForward).toBeUndefined();
    expect(of(undefined, { jumpHost })?.mayForward).toBeUndefined();
    const config = configSchema.parse({ jumpHost, jumpMode: 'remote' });
    expect(resolveJumpHost({ jumpMode: 'forward' }, config, null)).toMatchObject({
      mode: 'forward',
      talosconfig: null,
    });
  });

  it('comes from the context, then the global setting, and is disabled by "none"', () => {
    const config: ConfigInput = {
      jumpHost: { destination: 'all', talosctlPath: '~/bin/talosctl' },
      jumpHosts: { work: { destination: 'kim@work', port: 2200, talosconfig: '.talos/config' } },
      jumpMode: 'remote',
    };
    expect(of(undefined, config)).toMatchObject({ destination: 'all', talosctlPath: '~/bin/talosctl' });
    expect(of(undefined, config, 'work')).toMatchObject({ port: 2200, talosconfig: '.talos/config' });
    expect(of('other', config)).toMatchObject({ destination: 'other', talosctlPath: '~/bin/talosctl' });
    expect(of('none', config)).toBeNull();
    expect(of(undefined)).toBeNull();
    // Where talosctl runs here, its talosconfig lies here.
    expect(of(undefined, { ...config, jumpMode: 'forward' }, 'work')).toMatchObject({ talosconfig: null });
  });
});
