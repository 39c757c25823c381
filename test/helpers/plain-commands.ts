import { setCommandFormatters } from '../../source/domain/command-line.ts';

// Test files share their modules: a cluster that one has opened must not show in the commands of the next.
setCommandFormatters(null);
