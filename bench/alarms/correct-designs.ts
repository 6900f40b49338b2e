/** The designs that Faultline presents as correct, each with the steps that build it from the file or page that has it. */
import { execSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { addDebianModules } from "../../test/wasi/go-modules.js";
import { stepsOf } from "../../tooling/manual/steps.js";
import { provideCompilers } from "../../tooling/programs/compilers.js";

/** Builds a design in an empty folder, and returns its path for a command that runs there. */
type BuildDesign = (folder: string) => string;

const CLANG = "clang --target=wasm32-wasi --sysroot=/usr -O2 -o store.wasm store.c";
const RUSTC = "rustc --edition 2021 -O --target wasm32-wasip1 store.rs";
const GO = "GOOS=wasip1 GOARCH=wasm go build -trimpath -buildvcs=false -o store.wasm";
const JAVAC = "javac -d classes Store.java && jar cfe store.jar Store -C classes .";
const FAULTLINE = `node ${JSON.stringify(resolve("cli/faultline.js"))}`;
const GO_TEMPLATE = "cli/project/templates/go";

/** goleveldb is not listed, because its example shows a bug of that library and has no repaired version. */
export const CORRECT_DESIGNS: Readonly<Record<string, BuildDesign>> = {
  "template-failover": () => resolve("cli/project/templates/designs/failover.ts"),
  "template-chain": () => resolve("cli/project/templates/designs/chain.ts"),
  "template-raft": () => resolve("cli/project/templates/designs/raft.ts"),
  "template-log-service": () => resolve("cli/project/templates/designs/log-service.ts"),
  "tutorial-store": (folder) => followTutorial(folder, "./store.mjs"),
  "tutorial-cluster": (folder) => followTutorial(folder, "./cluster.mjs"),
  "example-kafka": () => resolve("examples/kafka/repaired.ts"),
  "example-quorum": () => resolve("examples/quorum/repaired.ts"),
  "example-slatedb": () => resolve("examples/slatedb/repaired.ts"),
  "postgresql-alone": () => resolve("examples/postgresql/alone.mjs"),
  "postgresql-cluster": () => resolve("examples/postgresql/replicated.mjs"),
  "small-store": () => resolve("bench/flaws/small-store.ts"),
  "segments-exit": (folder) => buildSegmentStore(folder, []),
  "segments-survive": (folder) => buildSegmentStore(folder, ["survive"]),
  "batching-store": buildBatchingStore,
  "node-server-template": () => resolve("cli/project/templates/node-server/design.mjs"),
  "go-template": (folder) => {
    cpSync(GO_TEMPLATE, folder, { recursive: true });
    compile(folder, `${GO} .`);
    return "./design.mjs";
  },
  "go-server-template": (folder) => {
    compile(folder, `${FAULTLINE} init --template go-server && ${FAULTLINE} build`);
    return "./design.mjs";
  },
  "rust-server-template": (folder) => {
    compile(folder, `${FAULTLINE} init --template rust-server && cargo build --release --quiet`);
    return "./design.mjs";
  },
  "python-server-template": () => resolve("cli/project/templates/python-server/design.mjs"),
  "java-server-template": (folder) => {
    execSync(`${FAULTLINE} init --template java-server && ${JAVAC}`, { cwd: folder });
    return "./design.mjs";
  },
  "zookeeper-alone": () => resolve("examples/zookeeper/alone.mjs"),
  "zookeeper-ensemble": () => resolve("examples/zookeeper/ensemble.mjs"),
  "go-etcd-raft": (folder) => {
    cpSync(GO_TEMPLATE, folder, { recursive: true });
    cpSync("examples/etcd-raft", join(folder, "etcd-raft"), { recursive: true });
    addDebianModules(folder);
    compile(folder, `go mod vendor && ${GO} ./etcd-raft`);
    return "./store.wasm";
  },
};

function compile(folder: string, command: string): void {
  execSync(command, { cwd: folder, env: { ...process.env, ...provideCompilers(join(folder, "bin")) } });
}

/** The tutorial begins with flawed designs, which its edits repair. */
function followTutorial(folder: string, design: string): string {
  for (const step of stepsOf(readFileSync("docs/tutorial.md", "utf8"))) {
    if (!("file" in step) || !step.file.endsWith(".mjs")) continue;
    const file = join(folder, step.file);
    if (step.kind === "save") writeFileSync(file, step.text);
    if (step.kind === "edit") writeFileSync(file, readFileSync(file, "utf8").split(step.old).join(step.replacement));
  }
  return design;
}

function buildBatchingStore(folder: string): string {
  const design = `import { wasiDesign } from "faultline/wasi";
    export default wasiDesign("store.wasm", { nodes: 1 });`;
  cpSync("bench/alarms/batching-store.rs", join(folder, "store.rs"));
  writeFileSync(join(folder, "design.mjs"), design);
  compile(folder, RUSTC);
  return "./design.mjs";
}

function buildSegmentStore(folder: string, args: readonly string[]): string {
  const options = { nodes: 1, strings: true, operations: ["read", "write", "cas", "delete"], args };
  const design = `import { wasiDesign } from "faultline/wasi";
    export default wasiDesign("store.wasm", ${JSON.stringify(options)});`;
  cpSync("bench/alarms/segment-store.c", join(folder, "store.c"));
  writeFileSync(join(folder, "design.mjs"), design);
  compile(folder, CLANG);
  return "./design.mjs";
}
