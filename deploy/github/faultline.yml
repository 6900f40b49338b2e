# Runs your saved cases and your scenario on four machines. Copy it to .github/workflows/.
# To publish the report of a public repository on GitHub Pages too, set its variable FAULTLINE_PUBLISH to true. That replaces the
# repository's site, and shows your design's messages, files and logs.
name: faultline

on: [push, pull_request]

permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-latest
    strategy:
      # A part that finds a bug does not stop the others.
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    env:
      SHARD: ${{ matrix.shard }}
      SHARDS: 4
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
      - run: >-
          npx --no-install faultline run ./scenario.mjs --design ./design.mjs --cases cases --seeds 10000
          --shard "$SHARD/$SHARDS" --blob "out/$SHARD.blob" --reporter dot
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: blob-${{ matrix.shard }}
          path: out/${{ matrix.shard }}.blob
          overwrite: true

  merge:
    needs: shard
    # Also after a part has found a bug.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    env:
      # A site is usually public, even if its repository is not.
      PUBLISHES: >-
        ${{ github.event.repository.private == false && vars.FAULTLINE_PUBLISH == 'true' && github.event_name == 'push'
        && github.ref == format('refs/heads/{0}', github.event.repository.default_branch) }}
      # A repository called OWNER.github.io is published at the root of that domain, and any other one under its name.
      PAGE: >-
        https://${{ github.repository_owner }}.github.io/${{
        github.event.repository.name != format('{0}.github.io', github.repository_owner)
        && format('{0}/', github.event.repository.name) || '' }}
    outputs:
      page: ${{ steps.page.outcome }}
      artifact: page-${{ github.run_attempt }}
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
          --reporter junit=out/junit.xml --reporter html=site/index.html
        env:
          FAULTLINE_REPORT_URL: ${{ env.PUBLISHES == 'true' && env.PAGE || '' }}
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: report
          path: |
            site/index.html
            out/junit.xml
          overwrite: true
      - id: page
        uses: actions/upload-pages-artifact@v5
        if: ${{ !cancelled() && env.PUBLISHES == 'true' && hashFiles('site/index.html') != '' }}
        with:
          # A repeated job would otherwise leave two artifacts of one name, which cannot be deployed.
          name: page-${{ github.run_attempt }}
          path: site

  publish:
    needs: merge
    if: ${{ !cancelled() && needs.merge.outputs.page == 'success' }}
    runs-on: ubuntu-latest
    concurrency: pages
    permissions:
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v5
        with:
          artifact_name: ${{ needs.merge.outputs.artifact }}
