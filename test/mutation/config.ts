import { mutationGroups } from './groups.ts';

export default {
  plugins: ['./test/mutation/plugins.ts'],
  testRunner: 'in-process',
  mutate: mutationGroups.flatMap(({ rules }) => rules),
  // Conditions and values: no texts, no patterns of texts, and no emptied functions, which almost any test notices.
  mutator: { excludedMutations: ['StringLiteral', 'Regex', 'ArrowFunction', 'BlockStatement'] },
  thresholds: { high: 95, low: 85 },
  reporters: ['progress', 'html', 'groups'],
  htmlReporter: { fileName: 'coverage/mutation.html' },
  incrementalFile: 'coverage/mutation.json',
  tempDirName: 'coverage/stryker',
  ignorePatterns: ['/coverage', '/dist', '/docs'],
  disableTypeChecks: false,
  // Stryker would read it with an API that TypeScript 7 no longer has.
  tsconfigFile: 'none',
};
