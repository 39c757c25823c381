import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { JsonTestResults } from 'vitest/node';

// Ends .ci/run. A CI service may keep only the end of the output, so every failure is named again here.
const [folder = '', leaks = '0', status = '0'] = process.argv.slice(2);
const reports = readdirSync(folder).map(
  (name): JsonTestResults => JSON.parse(readFileSync(join(folder, name), 'utf8')),
);
const files = reports
  .flatMap((report) => report.testResults)
  .map((file) => ({ ...file, name: relative('.', file.name), seconds: (file.endTime - file.startTime) / 1000 }));
const print = (line: string) => process.stdout.write(`${line}\n`);

print('The slowest files:');
for (const { name, seconds } of files.toSorted((a, b) => b.seconds - a.seconds).slice(0, 30)) {
  print(`${seconds.toFixed(0).padStart(5)} s  ${name}`);
}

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
