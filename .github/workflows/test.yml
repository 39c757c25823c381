name: Test

on:
  # A tag starts the release, which calls this workflow.
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        group: [checks, fast, slow, processes]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - if: matrix.group == 'processes'
        uses: mamba-org/setup-micromamba@v3
      - name: Allow the network namespace that keeps the tests on loopback
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/run ${{ matrix.group }}

  mac:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npm test
      - name: Upgrade the practice cluster in a real terminal
        run: npm run test:e2e -- test/e2e/practice-upgrade.test.ts
