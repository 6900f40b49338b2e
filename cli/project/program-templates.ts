import type { MessageId } from "../../messages/english.ts";
import { KNOWN_SERVERS, POSTGRESQL, type KnownServer } from "../../programs/server/installed/known-servers.ts";
import { NPM } from "./package-managers.ts";

interface TemplateFile {
  readonly name: string;
  /** The folder of templates that has the file. */
  readonly from: string;
  readonly purpose: MessageId;
}

/** What `init` writes for a store that is a program of its own, in addition to the files of every project. */
export interface ProgramTemplate {
  /** The first has the line marked BREAK ME. */
  readonly files: readonly TemplateFile[];
  /** Returns the command that compiles the store. `exec` runs a program of an installed package. */
  readonly build?: (exec: string) => string;
  /** Returns the command that installs a library. `add` adds a package to the project. */
  readonly install?: (add: string) => string;
  /**
   * What the template tests, if that is no store of its own. It then gets no scenario, because a hunt makes better use of
   * its few runs.
   */
  readonly subject?: "server" | "application";
  /** The server that must be installed for it. */
  readonly server?: KnownServer;
  /** The steps of the workflow that install the compiler or the server. */
  readonly setup?: string;
  /** The patterns for .gitignore that match what the build writes. */
  readonly outputs: readonly string[];
  readonly hasDelete: boolean;
  /** Whether a run takes seconds, so that the tests need more time. Default false. */
  readonly isSlow?: boolean;
  /** A folder that has the file `manifest` has a server already, so it gets only the adapter, and this advice. */
  readonly ownServer?: {
    readonly manifest: string;
    readonly adapt: MessageId;
    readonly hunt: MessageId;
    /** Puts the path of that server into the adapter, given the text of the manifest. */
    readonly nameProgram?: (adapter: string, manifest: string) => string;
  };
}

const GO_FILES: readonly TemplateFile[] = [
  { name: "wal/wal.go", from: "go/", purpose: "init-program-log" },
  { name: "go.mod", from: "go/", purpose: "init-go-module" },
];

const GO_SETUP = `\
      # A saved case may run differently with another version of Go, so name the one that you use.
      - uses: actions/setup-go@v7
        with:
          go-version: "1.26"
          cache: false
`;

const GO_SERVER: ProgramTemplate = {
  files: [{ name: "main.go", from: "go-server/", purpose: "init-program-main" }, ...GO_FILES],
  build: (exec) => `${exec} faultline build`,
  setup: GO_SETUP,
  outputs: ["*.wasm"],
  hasDelete: true,
  ownServer: { manifest: "go.mod", adapt: "init-next-adapt", hunt: "init-next-own-hunt" },
};

const GO_MAELSTROM: ProgramTemplate = {
  files: [
    { name: "main.go", from: "go/", purpose: "init-program-main" },
    { name: "maelstrom/maelstrom.go", from: "go/", purpose: "init-go-protocol" },
    ...GO_FILES,
  ],
  // Without the two flags, the program has another hash in each folder and after each commit, and replays warn of that.
  build: () => "GOOS=wasip1 GOARCH=wasm go build -trimpath -buildvcs=false -o store.wasm .",
  setup: GO_SETUP,
  outputs: ["*.wasm"],
  hasDelete: false,
};

const RUST_SERVER: ProgramTemplate = {
  files: [
    { name: "src/main.rs", from: "rust-server/", purpose: "init-program-main" },
    { name: "src/wal.rs", from: "rust-server/", purpose: "init-program-log" },
    { name: "Cargo.toml", from: "rust-server/", purpose: "init-rust-package" },
  ],
  // GitHub's runners come with Rust.
  build: () => "cargo build --release",
  outputs: ["/target"],
  hasDelete: true,
  ownServer: {
    manifest: "Cargo.toml",
    adapt: "init-next-adapt-rust",
    hunt: "init-next-own-hunt-rust",
    nameProgram: nameCargoBinary,
  },
};

/** Cargo names an executable by its section `[[bin]]`, or else by its package. A workspace's manifest has neither. */
function nameCargoBinary(adapter: string, manifest: string): string {
  const sections = manifest.split(/^(?=\[)/m);
  const nameIn = (header: string): string | undefined =>
    /^name\s*=\s*["']([\w-]+)["']/m.exec(sections.find((section) => section.startsWith(header)) ?? "")?.[1];
  const name = nameIn("[[bin]]") ?? nameIn("[package]");
  return name === undefined ? adapter : adapter.replace("target/release/store", `target/release/${name}`);
}

const NODE_SERVER: ProgramTemplate = {
  files: [{ name: "store.mjs", from: "node-server/", purpose: "init-program-main" }],
  outputs: [],
  hasDelete: true,
};

const PYTHON_SERVER: ProgramTemplate = {
  files: [{ name: "store.py", from: "python-server/", purpose: "init-program-main" }],
  outputs: ["__pycache__/"],
  hasDelete: true,
  isSlow: true,
  ownServer: { manifest: "pyproject.toml", adapt: "init-next-adapt-project", hunt: "init-next-own-hunt-script" },
};

const JAVA_SERVER: ProgramTemplate = {
  files: [{ name: "Store.java", from: "java-server/", purpose: "init-program-main" }],
  // GitHub's runners come with a JDK.
  build: () => "javac -d classes Store.java && jar cfe store.jar Store -C classes .",
  outputs: ["/classes/", "/store.jar"],
  hasDelete: true,
  isSlow: true,
};

const createInstallStep = (debianPackage: string): string =>
  `      - run: sudo apt-get update && sudo apt-get install --yes ${debianPackage}\n`;

const REDIS_SETUP = createInstallStep("redis-server");
const PYTHON_INSTALL = "python3 -m venv .venv && .venv/bin/pip install redis";

const NODE_CLIENT: ProgramTemplate = {
  files: [{ name: "client.mjs", from: "node-client/", purpose: "init-client-program" }],
  install: (add) => `${add} ioredis`,
  setup: REDIS_SETUP,
  outputs: [],
  hasDelete: false,
  isSlow: true,
};

const PYTHON_CLIENT: ProgramTemplate = {
  files: [{ name: "client.py", from: "python-client/", purpose: "init-client-program" }],
  install: () => PYTHON_INSTALL,
  setup: `${REDIS_SETUP}      - run: ${PYTHON_INSTALL}\n        working-directory: "."\n`,
  outputs: ["/.venv/"],
  hasDelete: false,
  isSlow: true,
};

function createServerTemplate(server: KnownServer): ProgramTemplate {
  const setup =
    "goPackage" in server
      ? `${GO_SETUP}      - run: go install ${server.goPackage}\n`
      : createInstallStep(server.debianPackage);
  return { files: [], subject: "server", server, setup, outputs: [], hasDelete: true };
}

const WEB_APP: ProgramTemplate = {
  ...createServerTemplate(POSTGRESQL),
  files: [
    { name: "shop/app.ts", from: "web-app/", purpose: "init-application" },
    { name: "shop/schema.sql", from: "web-app/", purpose: "init-application-schema" },
  ],
  subject: "application",
  install: (add) => `${add} pg @types/pg rolldown vitest`,
};

export const INSTALLED_TEMPLATES: ReadonlyMap<string, ProgramTemplate> = new Map(
  KNOWN_SERVERS.map((server) => [server.template, createServerTemplate(server)]),
);

export const APPLICATION_TEMPLATES: ReadonlyMap<string, ProgramTemplate> = new Map([["web-app", WEB_APP]]);

export const SERVER_TEMPLATES: ReadonlyMap<string, ProgramTemplate> = new Map([
  ["node-server", NODE_SERVER],
  ["go-server", GO_SERVER],
  ["go", GO_MAELSTROM],
  ["rust-server", RUST_SERVER],
  ["python-server", PYTHON_SERVER],
  ["java-server", JAVA_SERVER],
]);

export const CLIENT_TEMPLATES: ReadonlyMap<string, ProgramTemplate> = new Map([
  ["node-client", NODE_CLIENT],
  ["python-client", PYTHON_CLIENT],
]);

/** Each has a folder of its name among the templates, with its `design.mjs`. */
export const PROGRAM_TEMPLATES: ReadonlyMap<string, ProgramTemplate> = new Map([
  ...INSTALLED_TEMPLATES,
  ...APPLICATION_TEMPLATES,
  ...SERVER_TEMPLATES,
  ...CLIENT_TEMPLATES,
]);

/** Fits a common template to a project whose store is a program. Its workflow must build that program. */
export function adaptToProgram(
  template: string,
  { build, setup = "", hasDelete, isSlow = false, subject }: ProgramTemplate,
): string {
  const buildStep =
    build === undefined ? "" : `      - run: ${build(`${NPM.exec} --no-install`)}\n        working-directory: "."\n`;
  const adapted = template
    .replace(/- run: npm ci\r?\n/, (line) => line + setup + buildStep)
    .replace(/(?<=const TIMEOUT = )\w+/, (usual) => (isSlow ? "600_000" : usual));
  if (subject !== undefined)
    return adapted
      .replace("Run the saved cases and your scenario", "Run the saved cases")
      .replace(/run: (.* run) \.\/scenario\.mjs .* --seeds \d+(.*)/, "run: test ! -d cases || $1 --cases cases$2");
  return hasDelete ? adapted : adapted.replace("delete: 1", "delete: 0");
}
