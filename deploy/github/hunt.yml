# Hunts on four machines every night. Each has its own part of the checklist, and goes on where it ended the night before.
# The artifact "findings" has the page and the cases of all parts. Copy this file to .github/workflows/.
name: hunt

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  hunt:
    runs-on: ubuntu-latest
    # Shrinking and the report page need time after the search has ended.
    timeout-minutes: 75
    strategy:
      # A machine that finds a bug does not stop the others.
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      SHARD: ${{ matrix.shard }}
      SHARDS: 4
      # A cache cannot be overwritten, so each night saves a new one, and restores the latest.
      PROGRESS: hunt-${{ matrix.shard }}-of-4
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      # These two steps are for a server in Go. Name its package if that is not in the top folder.
      - uses: actions/setup-go@v7
        if: ${{ hashFiles('go.mod') != '' }}
        with:
          # A saved case may run differently with another version of Go, so name the one that you use.
          go-version: "1.26"
          cache: false
      - run: npx --no-install faultline build .
        if: ${{ hashFiles('go.mod') != '' }}
      - uses: actions/cache/restore@v6
        with:
          path: progress.hunt
          key: ${{ env.PROGRESS }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ${{ env.PROGRESS }}-
      - run: >-
          npx --no-install faultline hunt ./design.mjs --time 1h --keep-going --cases out/cases
          --shard "$SHARD/$SHARDS" --resume progress.hunt --blob "out/$SHARD.blob"
        env:
          FAULTLINE_HUNT_PAGE: "off"
      - uses: actions/cache/save@v6
        if: ${{ !cancelled() }}
        with:
          path: progress.hunt
          key: ${{ env.PROGRESS }}-${{ github.run_id }}-${{ github.run_attempt }}
      - run: npx --no-install faultline run --cases cases --reporter list --reporter github
        if: ${{ !cancelled() && matrix.shard == 1 && hashFiles('cases/**') != '' }}
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: hunt-${{ matrix.shard }}
          path: |
            out/${{ matrix.shard }}.blob
            out/cases
          overwrite: true

  merge:
    needs: hunt
    # Also after a part has found a bug.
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
          pattern: hunt-*
          path: out
          merge-multiple: true
      - run: npx --no-install faultline merge out/*.blob --reporter github --reporter html=out/hunt.html
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: findings
          path: |
            out/hunt.html
            out/cases
          overwrite: true
