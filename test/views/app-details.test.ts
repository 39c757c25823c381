import { describe, expect, it } from 'vitest';
import type { Application, AppPod } from '../../source/domain/apps/types.ts';
import type { PodWarning } from '../../source/domain/tabs/pods.ts';
import type { AppListState } from '../../source/state/apps/app-list.ts';
import { listAppDetails } from '../../source/views/app-details.ts';
import { appPod, crashLoop, openRecorder, serviceSlice } from '../helpers/apps.ts';

const ready = appPod('web-1', 'intel');
const crashing = appPod('web-2', 'ryzen', crashLoop);
const other = appPod('api-1', 'ryzen');

function listTexts(label: string, app: Application | undefined, events: AppListState['warnings'] = null, pod?: AppPod) {
  return listAppDetails(app ?? expect.unreachable(), pod, { events, problem: undefined, now: 0 }).flatMap((line) =>
    line.label === label ? line.text : [],
  );
}

describe('the Services of an application', () => {
  it('count each pod once, and leave out those of other applications', () => {
    const { recorder, app } = openRecorder(ready, crashing, other);
    recorder.putSlice(serviceSlice('web', ready, crashing));
    recorder.putSlice({ ...serviceSlice('web', ready, crashing), id: 'apps/web-ipv6' });
    recorder.putSlice(serviceSlice('admin', ready));
    recorder.putSlice(serviceSlice('api', other));
    expect(listTexts('Services', app('web', 1))).toEqual(['admin (1/1 ready), web (1/2 ready)']);
  });

  it('keep one that has lost its endpoints, until it is deleted', () => {
    const { recorder, app } = openRecorder(ready);
    recorder.putSlice(serviceSlice('front', ready));
    app('web', 1);
    recorder.putSlice(serviceSlice('front'));
    expect(listTexts('Services', app('web', 2))).toEqual(['front (no endpoints)']);
    recorder.removeSlice(serviceSlice('front').id);
    expect(listTexts('Services', app('web', 3))).toEqual(['none seen']);
  });

  it('lose one that now selects another application', () => {
    const { recorder, app } = openRecorder(ready, other);
    recorder.putSlice(serviceSlice('front', ready));
    app('web', 1);
    recorder.putSlice(serviceSlice('front', other));
    expect(app('web', 2)?.services).toEqual([]);
    expect(app('api', 2)?.services).toEqual([{ name: 'apps/front', ready: 1, endpoints: 1 }]);
  });
});

describe('the warnings of an application', () => {
  const web = openRecorder(ready, crashing).app('web', 0);
  const event = (object: string, more: Partial<PodWarning> = {}): PodWarning => ({
    namespace: 'apps',
    object,
    reason: 'Failed',
    message: object,
    at: null,
    ...more,
  });

  it('are those about it, its ReplicaSets and its pods, but not about a namesake', () => {
    const own = ['Deployment/web', 'ReplicaSet/web-6d4cf56db6', 'Pod/web-1'];
    const foreign = ['StatefulSet/web', 'ReplicaSet/web-api-6d4cf56db6', 'Pod/web-10'];
    const value = [...[...own, ...foreign].map((one) => event(one)), event('Pod/web-2', { namespace: 'test' })];
    expect(listTexts('warnings', web, { value })).toEqual(own.map((one) => `Failed: ${one}`));
    expect(listTexts('warnings', web, { value }, ready)).toEqual(['Failed: Pod/web-1']);
  });

  it('show the latest five, each text once', () => {
    const value = [...'abcdefgg'].map((message, at) => event('Pod/web-1', { message, lastAt: at + 1 }));
    const texts = listTexts('warnings', web, { value });
    expect(texts.map((text) => text.replace(/.*Failed: /, ''))).toEqual([...'gfedc', 'and 2 older']);
  });

  it('are called absent only if the events were read', () => {
    const problem = { kind: 'permission', message: 'forbidden', hint: null } as const;
    expect(listTexts('warnings', web, { value: [] })).toEqual(['none recently']);
    expect(listTexts('warnings', web, { problem })).toEqual(['unknown: forbidden']);
    expect(listTexts('warnings', web, null)).toEqual(['reading …']);
  });
});
