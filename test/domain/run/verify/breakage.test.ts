import { expect, it } from 'vitest';
import type { Downtime } from '../../../../source/domain/run/report/report-downtime.ts';
import { describeDamage } from '../../../../source/domain/run/verify/breakage.ts';

it('names an application that is still down once, even if its Service is down too', () => {
  const downtime = [
    { workload: 'Service media/jellyfin', last: 'down' },
    { workload: 'Deployment media/jellyfin', last: 'down' },
    { workload: 'Deployment home/paperless', last: 'up' },
  ] as Downtime[];
  expect(describeDamage({ downtime }, 3)).toEqual(['still down: media/jellyfin']);
});
