import type { MessageId } from "../../messages/english.ts";
import { NPM } from "./package-managers.ts";

/** What `init` writes for a store in Go, in addition to the files of every project. */
export interface GoTemplate {
  /** `from` is the folder of templates that has the file. */
  readonly files: readonly { readonly name: string; readonly from: string; readonly purpose: MessageId }[];
  /** Returns the command that compiles the store. `exec` runs a program of an installed package. */
  readonly build: (exec: string) => string;
  readonly hasDelete: boolean;
  /** Whether its design also serves a program that was not written for Faultline. */
  readonly hasAdapter: boolean;
}

const COMMON_FILES: GoTemplate["files"] = [
  { name: "wal/wal.go", from: "go/", purpose: "init-go-log" },
  { name: "go.mod", from: "go/", purpose: "init-go-module" },
];

const SERVER: GoTemplate = {
  files: [{ name: "main.go", from: "go-server/", purpose: "init-go-main" }, ...COMMON_FILES],
  build: (exec) => `${exec} faultline build`,
  hasDelete: true,
  hasAdapter: true,
};

const MAELSTROM: GoTemplate = {
  files: [
    { name: "main.go", from: "go/", purpose: "init-go-main" },
    { name: "maelstrom/maelstrom.go", from: "go/", purpose: "init-go-protocol" },
    ...COMMON_FILES,
  ],
  // Without the two flags, the program has another hash in each folder and after each commit, and replays warn of that.
  build: () => "GOOS=wasip1 GOARCH=wasm go build -trimpath -buildvcs=false -o store.wasm .",
  hasDelete: false,
  hasAdapter: false,
};

export const GO_TEMPLATES: ReadonlyMap<string, GoTemplate> = new Map([
  ["go-server", SERVER],
  ["go", MAELSTROM],
]);

/** Fits a common template to a Go project, whose workflow must build the program. */
export function adaptToGo(template: string, { build, hasDelete }: GoTemplate): string {
  const steps = `\
      # A saved case may run differently with another version of Go, so name the one that you use.
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache: false
      - run: ${build(`${NPM.exec} --no-install`)}
        working-directory: "."
`;
  const adapted = template.replace(/- run: npm ci\r?\n/, (line) => line + steps);
  return hasDelete ? adapted : adapted.replace("delete: 1", "delete: 0");
}
