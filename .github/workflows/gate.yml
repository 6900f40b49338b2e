# Runs each job of .ci/run on a machine of its own.
name: gate

on:
  workflow_call:
    inputs:
      full:
        description: Whether the second tier runs too
        type: boolean
        default: false
      since:
        description: A commit. The jobs of the second tier that the changes since it can affect run too.
        type: string
        default: ""

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - id: list
        run: |
          jobs=$(.ci/run --list ${{ inputs.full && '--full' || '' }} ${SINCE:+--changed "$SINCE"})
          echo "jobs=$jobs" >> "$GITHUB_OUTPUT"
        env:
          SINCE: ${{ inputs.since }}

  check:
    name: ${{ matrix.job }}
    needs: list
    runs-on: ubuntu-latest
    # The results of these jobs hold for Debian 12's compilers, etcd and goleveldb. An empty name means no container.
    container: ${{ (startsWith(matrix.job, 'wasi') || startsWith(matrix.job, 'linux')) && 'node:20-bookworm' || '' }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
    steps:
      - uses: actions/checkout@v7
        with:
          # A test installs the package from this clone by a git URL.
          fetch-depth: 0
          persist-credentials: false
      # The oldest supported version. The checks install the newer ones with micromamba, and compare them with it.
      - uses: actions/setup-node@v7
        with:
          node-version: 20
          cache: npm
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run "$JOB"
        env:
          JOB: ${{ matrix.job }}
