import * as z from 'zod';
import type { VersionInfo } from '../../domain/cluster/nodes/node.ts';
import { textSchema } from './resources.ts';

const versionOutputSchema = z.object({
  metadata: z.object({ hostname: z.string().optional() }).nullish(),
  version: z.object({ tag: textSchema, arch: textSchema.optional() }),
  platform: z.object({ name: textSchema.optional() }).nullish(),
});

/** Parses one object of `version --json`, or returns null if it is invalid. From 1.14 on, it names no node. */
export function parseVersionObject(object: unknown): { node: string | null; value: VersionInfo } | null {
  const parsed = versionOutputSchema.safeParse(object);
  if (!parsed.success) return null;
  const { metadata, version, platform } = parsed.data;
  return {
    node: metadata?.hostname || null,
    value: {
      talosVersion: version.tag,
      architecture: version.arch || null,
      platform: platform?.name || null,
    },
  };
}
