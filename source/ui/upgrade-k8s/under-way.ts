import type { Screen } from '../screen.ts';

/** Why no run may start now: talosctl sends each control plane its configuration, which would end a trial. null if one may. */
export const manifestsUnderWay = ({ everyday }: Screen): string | null =>
  everyday.manifests.getState().work === null ? null : 'the update of the manifests is in progress';
