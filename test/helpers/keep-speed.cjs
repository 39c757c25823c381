'use strict';
// The live view trades speed for memory (source/program/save-memory.ts). A test that lasts for seconds wants the speed.
require('node:v8').setFlagsFromString = () => {};
