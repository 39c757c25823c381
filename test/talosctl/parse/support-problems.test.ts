import { expect, it } from 'vitest';
import { parseSupportProblems } from '../../../source/talosctl/run-client.ts';

it('reads the table of what could not be collected', () => {
  const stderr = `WARNING: skew\nProcessed with errors:
    SOURCE          ERROR
    192.168.1.103   rpc error: code = Unavailable desc = connection error
                    dial tcp: no route to host
    cluster         error getting kubeconfig
Support bundle is written to support.zip
after
`;
  expect(parseSupportProblems(stderr)).toEqual([
    {
      source: '192.168.1.103',
      message: 'rpc error: code = Unavailable desc = connection error dial tcp: no route to host',
    },
    { source: 'cluster', message: 'error getting kubeconfig' },
    { source: 'cluster', message: 'after' },
  ]);
});

it('reads the table of talosctl 1.6, whose heading goes to stdout', () => {
  const stderr = `   SOURCE          ERROR
   192.168.1.103   rpc error: code = Unavailable desc = connection error
`;
  expect(parseSupportProblems(stderr)).toEqual([
    { source: '192.168.1.103', message: 'rpc error: code = Unavailable desc = connection error' },
  ]);
});

it('reads the trailing Kubernetes error of talosctl 1.14, but ignores it for a worker', () => {
  const below = (words: string) =>
    parseSupportProblems(`Support bundle is written to x\nfailed to create kubernetes client: ${words}\n`);
  const dial = 'Get "https://192.168.1.101:6443/api/v1": dial tcp: connect: connection refused';
  expect(below(dial)).toEqual([{ source: 'cluster', message: `failed to create kubernetes client: ${dial}` }]);
  expect(below('rpc error: code = Unimplemented desc = kubeconfig is only available on control plane nodes')).toEqual(
    [],
  );
});

it('returns no problems if there is no table', () => {
  expect(parseSupportProblems('')).toEqual([]);
  expect(parseSupportProblems('error: no\nSupport bundle is written to x\n')).toEqual([]);
});

it('strips escape sequences, and returns at most 200 problems', () => {
  const rows = Array.from({ length: 5000 }, (_, index) => `   n${index}   \u001b[31mbad\u001b[0m`).join('\n');
  const problems = parseSupportProblems(`Processed with errors:\n${rows}`);
  expect(problems).toHaveLength(200);
  expect(problems[0]).toEqual({ source: 'n0', message: 'bad' });
});

it('reports unrecognized output as a problem', () => {
  expect(parseSupportProblems('3 things went wrong\n')).toEqual([
    { source: 'talosctl', message: expect.stringContaining('"3 things went wrong"') },
  ]);
});
