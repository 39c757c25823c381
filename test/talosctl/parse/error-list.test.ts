import { expect, it } from 'vitest';
import { joinErrorList } from '../../../source/talosctl/configuration-client.ts';

it('puts the errors of a refused configuration into one line', () => {
  const refusal =
    '10.0.0.2: rpc error: code = InvalidArgument desc = 2 errors occurred:\n\t* watchdog: timeout is too short\n\t* no device\n\n';
  expect(joinErrorList(refusal).trimEnd()).toBe(
    '10.0.0.2: rpc error: code = InvalidArgument desc = watchdog: timeout is too short; no device',
  );
  expect(joinErrorList('error reading the file\n')).toBe('error reading the file\n');
});
