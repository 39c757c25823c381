/** This module re-exports the screen's other data sources, so that they are loaded with a single import. */

export { createExporter } from '../../export/export.ts';
export { startForegroundProgram } from '../../export/foreground-program.ts';
export { keepUpReleases } from '../../program/releases/releases.ts';
export { showReleases } from '../../program/releases/show-releases.ts';
export { openPageSources } from '../../program/sources.ts';
export { openUpgrade } from '../../program/upgrade/upgrade.ts';
