/** This module re-exports the screen's other data sources, so that they are loaded with a single import. */

export { createExporter } from '../../export/export.ts';
export { startForegroundJob, startForegroundProgram } from '../../export/foreground-program.ts';
export { openPageSources } from '../../program/page-sources.ts';
export { startReleaseRefresh } from '../../program/releases/releases.ts';
export { syncReleasesToStore } from '../../program/releases/sync-releases.ts';
export { openUpgradeServices } from '../../program/upgrade/upgrade.ts';
