import { vi } from 'vitest';
import { setCustomKeys } from '../../source/domain/base/custom-keys.ts';

// Test files share their modules: the keys and the clock of one must not show in the next.
setCustomKeys({});
vi.useRealTimers();
