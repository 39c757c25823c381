import type { DataDamage, StorageReading } from '../../source/domain/storage/types.ts';

export const damageOf = (
  subject: string,
  gravity: DataDamage['gravity'],
  more: Partial<DataDamage> = {},
): DataDamage => ({
  key: `longhorn/${gravity}/${subject}`,
  subject,
  gravity,
  message: `${subject} is ${gravity}`,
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
