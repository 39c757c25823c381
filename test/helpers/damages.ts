import type { Damage, StorageReading } from '../../source/domain/storage/types.ts';

export const damageOf = (subject: string, gravity: Damage['gravity'], more: Partial<Damage> = {}): Damage => ({
  key: `longhorn/${gravity}/${subject}`,
  subject,
  gravity,
  message: `${subject} is ${gravity}`,
  remedy: null,
  ...more,
});

export const longhornWith = (...damages: readonly Damage[]): StorageReading => ({
  id: 'longhorn',
  title: 'Longhorn',
  state: {
    damages,
    hazards: [],
    copies: [],
    liftedBudgets: [],
    healingBudgets: [],
    busy: [],
    absentNodes: [],
    checkedAt: null,
  },
});
