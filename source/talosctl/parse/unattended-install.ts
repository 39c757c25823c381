import * as z from 'zod';
import type { UnattendedInstallStatus } from '../../domain/deploy/installation.ts';
import { messageSchema, optionalTextSchema, orNull, type ResourceReader } from './resources.ts';

const statusSchema = z.object({ phase: optionalTextSchema, error: orNull(messageSchema) });

export const readUnattendedInstall: ResourceReader<UnattendedInstallStatus | null> = ([resource]) => {
  if (!resource) return null;
  const { phase, error } = statusSchema.parse(resource.spec);
  // Go omits the first phase, because its value is zero.
  return { phase: phase ?? 'pending', error };
};
