name: nightly

on:
  schedule:
    # Not on the hour, when GitHub delays or drops most scheduled runs.
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/gate.yml
    with:
      full: true

  shard:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    env:
      SHARD: ${{ matrix.shard }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      # Each night has its own million seeds. A repeated job keeps the number of its run, and so its seeds.
      - run: >-
          npx --no-install faultline run --suite nightly --seed-base "${GITHUB_RUN_NUMBER}000000"
          --shard "$SHARD/8" --blob "out/$SHARD.blob" --reporter dot
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: blob-${{ matrix.shard }}
          path: out/${{ matrix.shard }}.blob
          overwrite: true

  merge:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: blob-*
          path: out
          merge-multiple: true
      - run: >-
          npx --no-install faultline merge out/*.blob --reporter list --reporter github
          --reporter json=out/report.json --reporter html=out/report.html
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: report
          path: out/report.*
          overwrite: true
