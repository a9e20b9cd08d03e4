name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: [core, shard-1, shard-2, shard-3, shard-4, denials, pinned]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # As root, so that .ci/tools installs from Debian. `npm run e2e` makes a network namespace.
    container:
      image: node:20-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v6
        with:
          # The tests build the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.stage }}
      - uses: actions/upload-artifact@v6
        with:
          name: calls-${{ matrix.stage }}
          path: dist/recorded-calls
          overwrite: true
          retention-days: 7
  privilege:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The same image and path as above, because a recording holds only for the same bundles.
    container:
      image: node:20-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          pattern: calls-*
          path: dist/downloaded
      # One by one, because several stages may have recorded the same scenario.
      - run: for calls in dist/downloaded/*; do cp -rT "$calls" dist/recorded-calls; done
      - run: .ci/run privilege
