/** What `init --template go` writes in addition to the files of every project. */
export const GO_TEMPLATE = {
  design: "go/design.mjs",
  files: [
    { name: "main.go", purpose: "init-go-main" },
    { name: "maelstrom/maelstrom.go", purpose: "init-go-protocol" },
    { name: "wal/wal.go", purpose: "init-go-log" },
    { name: "go.mod", purpose: "init-go-module" },
  ],
  // Without the two flags, the program has another hash in each folder and after each commit, and replays warn of that.
  build: "GOOS=wasip1 GOARCH=wasm go build -trimpath -buildvcs=false -o store.wasm .",
} as const;

const BUILD_STEPS = `\
      # A saved case may run differently with another version of Go, so name the one that you use.
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache: false
      - run: ${GO_TEMPLATE.build}
        working-directory: "."
`;

/** Fits a common template to a Go project. The workflow must build the program, and its store has no delete. */
export function adaptToGo(template: string): string {
  return template.replace(/- run: npm ci\r?\n/, (line) => line + BUILD_STEPS).replace("delete: 1", "delete: 0");
}
