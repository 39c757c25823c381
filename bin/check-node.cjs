'use strict';
// Any Node.js must be able to parse this, so it uses the oldest syntax. The bin and the npm scripts run it
// before anything newer.
var needed = 26;
var running = parseInt(process.versions.node.split('.')[0], 10);
if (running < needed) {
  process.stderr.write(
    'talos-tui needs Node.js ' + needed + ' or newer; this is ' + process.version + ' (' + process.execPath + ').\n'
  );
  process.exit(64);
}
