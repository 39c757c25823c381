import { describe, expect, it } from 'vitest';
import { parseAppPod } from '../../source/kubernetes/apps/app-objects.ts';
import { classifyFailure } from '../../source/talosctl/failures.ts';
import { parseErrorsCell } from '../../source/talosctl/parse/etcd.ts';
import { initialEventsParserState, parseEventsChunk } from '../../source/talosctl/parse/events.ts';
import { createHealthProgressParser } from '../../source/talosctl/parse/health.ts';
import { quoteOutput } from '../../source/talosctl/parse/quote-output.ts';
import { parseServiceEventLines, parseServiceRow } from '../../source/talosctl/parse/services.ts';
import { parseUpgradeLine } from '../../source/talosctl/parse/upgrade-lines.ts';
import { parseLogLines } from '../../source/talosctl/readings/doctor.ts';

/** An escape sequence splits the name, so the secret is only found after the cleaning. */
const message = 'pull "https://bob:hunter@r/v2?sig=hunter": 403; pass\x1b[0mword=hunter';
const node = '192.168.1.101';

function healthSteps(text: string): unknown {
  const progress = createHealthProgressParser();
  progress.push(text);
  return progress.steps();
}

describe('parsers redact secrets in messages', () => {
  it.each<[string, () => unknown]>([
    ['a service', () => parseServiceRow({ SERVICE: 'a', STATE: 'Failed', HEALTH: '?', 'LAST EVENT': message }, 0)],
    ['the events of a service', () => parseServiceEventLines(`EVENTS   [Failed]: ${message} (1s ago)`, 0)],
    [
      'an event of Talos',
      () =>
        parseEventsChunk(
          initialEventsParserState,
          `${node}   dc0epd1ksduesmerp3sg   talos/runtime/machine.ServiceStateEvent\n   kubelet   ${message}\n`,
        ),
    ],
    ['a health check', () => healthSteps(`waiting for etcd: ${message}\n\t* ${message}\n`)],
    ['an error of etcd', () => parseErrorsCell(message)],
    ['an error of talosctl', () => classifyFailure(`rpc error: code = Unknown desc = ${message}`)],
    ['the output of an upgrade', () => parseUpgradeLine(`error: ${message}`)],
    ['a log of the doctor', () => parseLogLines(`${node}: ${message}\n`, [node], () => true, 0).values.get(node)],
    [
      'the state of a pod',
      () =>
        parseAppPod({
          metadata: { namespace: 'a', name: 'b' },
          status: {
            containerStatuses: [{ name: 'c', state: { waiting: { reason: 'ErrImagePull', message } } }],
          },
        }),
    ],
  ])('%s', (_, read) => expect(JSON.stringify(read())).toMatch(/^(?!.*hunter).*\[hidden\]/));
});

it('does not quote output with a secret that it does not understand', () => {
  expect(quoteOutput('as abcdef.hunter0123456789')).toBe('a line that may contain a secret');
});
