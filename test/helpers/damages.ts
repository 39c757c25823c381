import type { DataDamage, StorageReading } from '../../source/domain/storage/types.ts';

export const damageOf = (
  subject: string,
  severity: DataDamage['severity'],
  more: Partial<DataDamage> = {},
): DataDamage => ({
  key: `longhorn/${severity}/${subject}`,
  subject,
  severity,
  message: `${subject} is ${severity}`,
  remedy: null,
  ...more,
});

export const longhornWith = (...damages: readonly DataDamage[]): StorageReading => ({
  id: 'longhorn',
  title: 'Longhorn',
  state: {
    damages,
    hazards: [],
    copies: [],
    liftedBudgets: [],
    healingBudgets: [],
    primaries: [],
    quickPods: [],
    busy: [],
    absentNodes: [],
    checkedAt: null,
  },
});
