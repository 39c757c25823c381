import { vi } from 'vitest';
import { setCommandFormatters } from '../../source/domain/base/command-line.ts';
import { setCustomKeys } from '../../source/domain/base/custom-keys.ts';

// Test files share their modules: a cluster that one has opened must not show in the commands of the next.
setCommandFormatters(null);
// Nor must its keys or its clock.
setCustomKeys({});
vi.useRealTimers();
