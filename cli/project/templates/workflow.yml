name: faultline
on: [push, pull_request]
permissions:
  contents: read
jobs:
  design:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      # A violation becomes an annotation with its story and the command that replays it.
      # To accept a finding, move its case into a folder of its own, and give both commands that folder with --known.
      - name: Run the saved cases and your scenario
        run: npx --no-install faultline run ./scenario.mjs --design ./design.mjs --cases cases --seeds 500 --reporter list --reporter github --reporter html=out/report.html
        working-directory: "."
      # Each hunt goes on with the checklist where the last one ended. A cache cannot be overwritten, so each has a new key.
      - uses: actions/cache/restore@v6
        if: ${{ !cancelled() }}
        with:
          path: |
            ./out/progress.hunt
          key: hunt ./design.mjs ${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: hunt ./design.mjs
      - name: Hunt for two minutes with new seeds
        if: ${{ !cancelled() }}
        run: npx --no-install faultline hunt ./design.mjs --time 2m --resume out/progress.hunt --reporter github --reporter html=out/hunt.html
        working-directory: "."
      - uses: actions/cache/save@v6
        if: ${{ !cancelled() }}
        with:
          path: |
            ./out/progress.hunt
          key: hunt ./design.mjs ${{ github.run_id }}-${{ github.run_attempt }}
      # Copy a new case from this artifact into the folder cases, and commit it with your repair.
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: report
          path: |
            ./out/report.html
            ./out/hunt.html
            ./cases
          overwrite: true
