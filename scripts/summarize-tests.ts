import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { JsonTestResults } from 'vitest/node';
import { describeTimes, minSeconds, type TestTimes } from './test-times.ts';

// Ends .ci/run. A CI service may keep only the end of the output, so every failure is named again here.
const [folder = '', leaks = '0', status = '0', ...groups] = process.argv.slice(2);
const reports = readdirSync(folder).map(
  (name): JsonTestResults => JSON.parse(readFileSync(join(folder, name), 'utf8')),
);
const files = reports
  .flatMap((report) => report.testResults)
  .map((file) => ({ ...file, name: relative('.', file.name), seconds: (file.endTime - file.startTime) / 1000 }));
const print = (line: string) => process.stdout.write(`${line}\n`);

const times: TestTimes = {
  groups: Object.fromEntries(groups.map((one) => one.split('=')).map(([name, seconds]) => [name, Number(seconds)])),
  files: Object.fromEntries(
    files
      .filter(({ seconds }) => seconds >= minSeconds)
      .toSorted((a, b) => a.name.localeCompare(b.name))
      .map(({ name, seconds }) => [name, Number(seconds.toFixed(1))]),
  ),
};
for (const line of describeTimes(times, JSON.parse(readFileSync('.ci/times.json', 'utf8')))) print(line);
mkdirSync('coverage', { recursive: true });
writeFileSync('coverage/times.json', `${JSON.stringify(times, null, 2)}\n`);
print('To store these times, run: cp coverage/times.json .ci/');

const failures = files.flatMap(({ name, message, assertionResults }) => [
  ...(message ? [`${name}\n${message}`] : []),
  ...assertionResults
    .filter(({ status }) => status === 'failed')
    .map(({ fullName, failureMessages }) => `${name}: ${fullName}\n${failureMessages?.join('\n')}`),
]);
// The reports leave out errors that no test has caught.
if (status !== '0' && leaks === '0' && failures.length === 0) failures.push('outside a test: see "Unhandled Errors"');
for (const failure of failures) print(`FAILED ${failure.slice(0, 1200)}`);
const passed = reports.reduce((sum, report) => sum + report.numPassedTests, 0);
print(`${passed} passed, ${failures.length + Number(leaks)} failed`);
