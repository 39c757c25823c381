import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

// No test cuts the power, so only those with real processes wait for the disk.
fs.fsyncSync = () => {};
syncBuiltinESMExports();
