import * as z from 'zod';
import { parseTimestamp } from '../../domain/base/age.ts';
import type { EtcdMembership } from '../../domain/cluster/nodes/node.ts';
import { messageSchema, optionalTextSchema, orNull, type ResourceReader, textSchema } from './resources.ts';

const membershipSchema = z.object({ phase: textSchema, memberID: optionalTextSchema, error: orNull(messageSchema) });

export const readEtcdMembership: ResourceReader<EtcdMembership | null> = ([resource]) => {
  if (!resource) return { phase: 'none', memberId: null, error: null, since: null };
  const { phase, memberID, error } = membershipSchema.parse(resource.spec);
  return { phase, memberId: memberID, error, since: parseTimestamp(resource.metadata.created) };
};
