import { testWatchedFaults } from '../helpers/watched-faults.ts';

testWatchedFaults(12);
