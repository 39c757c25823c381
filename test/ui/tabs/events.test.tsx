import { afterEach, describe, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { readRecordings } from '../../helpers/recordings.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, partValue, renderTab, reported, stale } from '../../helpers/tabs.tsx';

const stdout = readRecordings('v1.13.3', 'healthy').find(({ argv }) => argv[0] === 'events')?.stdout ?? '';
const read = (text: string) => reported(partValue({ reading: 'events', args: [] }, text));
const events = { [getReadingRequestKey('events')]: read(stdout) };

const event = (id: string, kind: string, subject: string, message: string) =>
  `192.168.1.101   dc0epd1ksduesmerp4${id}   talos/runtime/machine.${kind}\n                ${subject}   ${message}\n`;

afterEach(unmountAllFrames);

describe('events', () => {
  it('fit at every size', async () => {
    await expectAtEverySize(async (size) => (await renderTab('events', events, size)).lastFrame());
  });

  it('show the stream’s loading, empty, denied and failed states', async () => {
    const app = await renderTab('events', {}, { columns: 80, rows: 16 });
    expect(app.lastFrame()).toContain('loading');
    expect(app.lastFrame()).toContain('talosctl events --tail 100 · live');
    app.tabs.notify({ [getReadingRequestKey('events')]: read('') });
    await app.waitFor('no events since boot');
    expect(app.lastFrame()).toContain('no events since boot');
    app.tabs.notify({ [getReadingRequestKey('events')]: notTold('permission', 'not authorized') });
    await app.waitFor('not allowed');
    expect(app.lastFrame()).toContain('not allowed: not authorized');
    app.tabs.notify({ [getReadingRequestKey('events')]: notTold('no-route', 'no route') });
    await app.waitFor('could not be read');
    expect(app.lastFrame()).toMatchSnapshot();
  });

  it('stay visible, with a notice, when the stream ends', async () => {
    const app = await renderTab('events', events, { columns: 80, rows: 16 });
    app.tabs.notify({ [getReadingRequestKey('events')]: stale(read(stdout), 'the connection broke') });
    await app.waitFor('the event stream has ended');
    expect(app.lastFrame()).toMatchSnapshot();
  });

  it('keep the cursor on the newest event until the user moves it', async () => {
    const app = await renderTab('events', events, { columns: 80, rows: 16 });
    const more = stdout + event('v0', 'ServiceStateEvent', 'etcd', 'FAILED: 東京 全角 exit code 1');
    app.tabs.notify({ [getReadingRequestKey('events')]: read(more) });
    await app.waitFor('FAILED');
    expect(app.lastFrame()).toMatchSnapshot();
    await app.press('j');
    app.tabs.notify({ [getReadingRequestKey('events')]: read(more + event('v1', 'SequenceEvent', 'reboot', 'START')) });
    await app.waitFor('START');
    expect(app.lastFrame()).toMatch(/▸ .*machine +RUNNING/);
  });

  it('can be filtered by type and words', async () => {
    const app = await renderTab('events', events, { columns: 80, rows: 20 });
    const otherEvent = 'Running pre state';
    expect(app.lastFrame()).toContain(otherEvent);
    for (const key of '/machine ready') await app.press(key);
    expect(app.lastFrame()).toContain('unmet conditions');
    expect(app.lastFrame()).not.toContain(otherEvent);
  });
});
