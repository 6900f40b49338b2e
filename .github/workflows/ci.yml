name: ci

on: [push, pull_request]

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    uses: ./.github/workflows/gate.yml
    with:
      # A push has no such commit, so it gets only the first tier.
      since: ${{ github.event.pull_request.base.sha }}
