// @module-tag posix
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { parse } from "yaml";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled } from "../support/faultline.ts";
import { scratchRepository } from "../support/scratch-repository.ts";

const ROOT = join(import.meta.dirname, "../../..");
const WORKFLOW = ".github/workflows/faultline.yml";
const home = mkdtempSync(join(tmpdir(), "faultline-init-"));
afterAll(() => rmSync(home, { recursive: true }));

const newFolder = (): string => mkdtempSync(join(home, "project-"));

/** Matches the line of the next steps that names the file to break. */
const breaking = (design: string): RegExp => pattern`${saying("init-next-break", { design })}\n`;

const read = (...parts: string[]): string => readFileSync(join(...parts), "utf8");

test("writes six files into a new folder, and says what to do next", async () => {
  const folder = join(newFolder(), "new");
  const { code, out } = await answer(`init ${folder}`);
  expect(code).toBe(0);
  expect(readdirSync(folder).sort()).toEqual([
    ".github",
    ".gitignore",
    "cases",
    "design.mjs",
    "design.test.mjs",
    "scenario.mjs",
  ]);
  expect(read(folder, WORKFLOW)).toContain("--design ./design.mjs");
  expect(out).toContain(`cd ${folder}\n`);
  expect(out).toContain("npx --no-install faultline hunt ./design.mjs");
});

test("a Go project is built in its own folder before the workflow runs it, and Git ignores the program", async () => {
  const top = newFolder();
  spawnSync("git", ["init", "--quiet", top]);
  mkdirSync(join(top, "store"));
  writeFileSync(join(top, "store/.gitignore"), "out");
  const { out } = await answer(`init ${join(top, "store")} --template go`);
  expect(out).toMatch(pattern`${breaking("main.go")}.*go build.*\n.*faultline hunt`);
  expect(read(top, "store/main.go")).toContain("BREAK ME");
  expect(read(top, "store/.gitignore")).toBe("out\n*.wasm\n");
  expect(read(top, WORKFLOW)).toMatch(/setup-go[^]*go build.*\n +working-directory: "store"[^]*faultline run/);
});

test("a server in Go is built by Faultline, and needs no package for Maelstrom", async () => {
  const folder = newFolder();
  const { out } = await answer(`init ${folder} --template go-server`);
  expect(out).toMatch(pattern`${breaking("main.go")} +npx --no-install faultline build\n.*faultline hunt`);
  expect(out).not.toMatch(/maelstrom/i);
  expect(read(folder, "main.go").match(/BREAK ME/g)).toHaveLength(1);
  expect(read(folder, "scenario.mjs")).toContain("delete: 1");
  expect(read(folder, WORKFLOW)).toMatch(/setup-go[^]*npx --no-install faultline build\n[^]*faultline run/);
});

test("a server for Node needs no build", async () => {
  const folder = newFolder();
  const { out } = await answer(`init ${folder} --template node-server`);
  expect(out).toMatch(pattern`${breaking("store.mjs")} +npx --no-install faultline hunt`);
  expect(read(folder, "store.mjs").match(/BREAK ME/g)).toHaveLength(1);
  expect(out + read(folder, WORKFLOW)).not.toContain("faultline build");
});

test("a Go module gets an adapter for its own server, and no Go file", async () => {
  const folder = newFolder();
  for (const file of ["go.mod", "main.go"]) writeFileSync(join(folder, file), "mine");
  expect((await answer(`init ${folder} --template go`)).err).toMatch(saying("init-exists"));
  const { code, out } = await answer(`init ${folder} --template go-server`);
  expect([code, read(folder, "go.mod"), read(folder, "main.go")]).toEqual([0, "mine", "mine"]);
  expect(readdirSync(folder)).not.toContain("wal");
  expect(read(folder, "design.mjs")).toContain("serverDesign");
  expect(out).toMatch(
    pattern`${saying("init-next-adapt", { design: "design.mjs" })}[^]*faultline build\n.*faultline hunt[^]*vitest run`,
  );
  expect(out).not.toContain("BREAK ME");
});

test("a server in Rust is built by Cargo, and Git ignores what Cargo writes", async () => {
  const folder = newFolder();
  const { out } = await answer(`init ${folder} --template rust-server`);
  expect(out).toMatch(pattern`${breaking("src/main.rs")} +cargo build --release\n.*faultline hunt`);
  expect(read(folder, "src/main.rs").match(/BREAK ME/g)).toHaveLength(1);
  expect(read(folder, ".gitignore")).toContain("/target\n");
  expect(read(folder, WORKFLOW)).toMatch(/npm ci\n +- run: cargo build --release\n[^]*faultline run/);
});

test.each([
  ["python-server", "store.py", /.*faultline hunt/],
  ["node-client", "client.mjs", /.*faultline hunt/],
  ["python-client", "client.py", /.*faultline hunt/],
  ["java-server", "Store.java", / +javac .* store.jar .*\n.*faultline hunt/],
])("the template %s has one line to break in %s, and the steps of its language", async (template, file, steps) => {
  const folder = newFolder();
  const { out } = await answer(`init ${folder} --template ${template}`);
  expect(out).toMatch(pattern`${breaking(file)}${steps}`);
  expect(read(folder, file).match(/BREAK ME/g)).toHaveLength(1);
});

test.each([
  ["redis", "redisProtocol", "redis-server"],
  ["valkey", '["valkey-server", "valkey-check-aof", "dd"]', "redis-server"],
  ["etcd", "etcdProtocol", "etcd-server"],
  ["nats-server", "natsProtocol", "github.com/nats-io/nats-server/v2@v2.15.3"],
  ["postgres", "postgresProtocol", "postgresql"],
  ["web-app", "./shop/app.ts", "postgresql"],
])("%s has a template without a scenario, whose workflow installs the server", async (name, words, installed) => {
  const folder = newFolder();
  expect((await answer(`init ${folder} --template ${name}`)).code).toBe(0);
  expect(read(folder, "design.mjs")).toContain(words);
  expect(read(folder, WORKFLOW)).toMatch(new RegExp(`install (--yes )?${installed}\n`));
  expect(read(folder, "design.mjs")).not.toContain("withoutFaults");
  expect(read(folder, WORKFLOW) + read(folder, "design.test.mjs")).not.toContain("scenario");
});

test("the workflow's hunt goes on from the file that it caches, and only our files are uploaded", async () => {
  const folder = newFolder();
  await answer(`init ${folder}`);
  const steps = stepsOf(folder, WORKFLOW) as { uses?: string; run?: string; with?: { path?: string } }[];
  const [restore, hunt, save, upload] = steps.slice(-4);
  const progress = `./${/--resume (\S+)/.exec(hunt?.run ?? "")?.[1]}\n`;
  expect([restore, save]).toMatchObject([
    { uses: "actions/cache/restore@v6", with: { path: progress } },
    { uses: "actions/cache/save@v6", with: { path: progress } },
  ]);
  expect(upload?.with?.path).toBe("./out/report.html\n./out/hunt.html\n./cases\n");
});

test.each(["hunt etcd", "list etcd", "run failover --design etcd"])("'%s' leads to the template", async (line) => {
  const { out, err } = await answer(line);
  expect(out + err).toMatch(saying("server-has-template", { name: "etcd", template: "etcd" }));
});

test("a Rust package gets an adapter for its own server, and no Rust file", async () => {
  const folder = newFolder();
  writeFileSync(join(folder, "Cargo.toml"), "mine");
  const { code, out } = await answer(`init ${folder} --template rust-server`);
  expect([code, read(folder, "Cargo.toml")]).toEqual([0, "mine"]);
  expect(readdirSync(folder)).not.toContain("src");
  expect(out).toMatch(
    pattern`${saying("init-next-adapt-rust", { design: "design.mjs" })}[^]*cargo build --release\n.*faultline hunt`,
  );
});

test.each([
  ['[package]\nname = "kvd"\n', "kvd"],
  ['[package]\nname = "kvd"\n\n[[bin]]\nname = "kv-server"\n', "kv-server"],
  ['[workspace]\nmembers = ["kvd"]\n', "store"],
])("beside the Cargo.toml %j, the adapter names the executable %s", async (manifest, name) => {
  const folder = newFolder();
  writeFileSync(join(folder, "Cargo.toml"), manifest);
  await answer(`init ${folder} --template rust-server`);
  expect(read(folder, "design.mjs")).toContain(`"./target/release/${name}"`);
});

test.each([
  ["dist\r\nlogs", "dist\r\nlogs\r\n/out/\r\n"],
  ["out\n", "out\n"],
])("the .gitignore %j becomes %j", async (before, after) => {
  const folder = newFolder();
  writeFileSync(join(folder, ".gitignore"), before);
  expect([(await answer(`init ${folder}`)).code, read(folder, ".gitignore")]).toEqual([0, after]);
});

test.each(["chain", "failover", "raft", "quorum", "log-service"])(
  "the template %s has no types, and one line to break",
  async (name) => {
    const folder = newFolder();
    await answer(`init ${folder} --template ${name}`);
    const design = read(folder, "design.mjs");
    expect(design).not.toMatch(/: (string|number)\b/);
    expect(design.match(/BREAK ME/g)).toHaveLength(1);
  },
);

test("with --typescript, the workflow checks the types and runs the tests, beside a project's own configuration", async () => {
  const folder = newFolder();
  writeFileSync(join(folder, "tsconfig.json"), "mine");
  await answer(`init ${folder} --typescript`);
  expect(read(folder, "tsconfig.json")).toBe("mine");
  expect(stepsOf(folder, WORKFLOW).slice(3, 5)).toMatchObject([
    { run: "npx --no-install tsc --project tsconfig.faultline.json" },
    { run: "npx --no-install vitest run design.test.ts" },
  ]);
});

test("with --typescript, the design keeps its types, and every file and step names it", async () => {
  const folder = newFolder();
  const { out } = await answer(`init ${folder} --typescript`);
  expect(read(folder, "design.ts")).toContain("(key: string)");
  for (const text of [out, ...["scenario.ts", "design.test.ts", WORKFLOW].map((file) => read(folder, file))]) {
    expect(text).toContain("./design.ts");
    expect(text).not.toContain(".mjs");
  }
  const { include } = JSON.parse(read(folder, "tsconfig.json")) as { include: string[] };
  expect(include.sort()).toEqual(readdirSync(folder).filter((name) => name.endsWith(".ts")));
});

test("a mistyped template is answered with the right name", async () => {
  const { err } = await answer(`init ${newFolder()} --template chian`);
  expect(err).toMatch(
    pattern`${saying("error-unknown-name", { what: "template", name: "chian" })}\s+${saying("error-did-you-mean", { names: "'chain'" })}`,
  );
});

test.each([
  ["a file", (path: string) => writeFileSync(path, "mine")],
  ["a folder", (path: string) => mkdirSync(path)],
  ["a link to nowhere", (path: string) => symlinkSync(`${path}.missing`, path)],
])("writes nothing if %s has the name of one of its files", async (_, create) => {
  const folder = newFolder();
  create(join(folder, "design.test.mjs"));
  const { code, err } = await answer(`init ${folder}`);
  expect(code).toBe(254);
  expect(err).toMatch(saying("init-exists", { paths: /.*design\.test\.mjs/ }));
  expect(readdirSync(folder)).toEqual(["design.test.mjs"]);
});

test("takes back what it has written if its last file cannot be written", async () => {
  const folder = newFolder();
  symlinkSync(join(folder, "missing"), join(folder, ".github"));
  const { code, err } = await answer(`init ${folder}`);
  expect(code).toBe(255);
  expect(err).toContain("faultline.yml");
  expect(readdirSync(folder)).toEqual([".github"]);
});

test("for a subfolder of a project, it puts the workflow where GitHub looks", { tags: ["slow"] }, async () => {
  await bundled();
  const cwd = newFolder();
  writeFileSync(join(cwd, "package.json"), "{}");
  const { status } = spawnSync(process.execPath, [join(ROOT, "cli/faultline.js"), "init", "test/my design"], { cwd });
  expect(status).toBe(0);
  expect(readdirSync(join(cwd, "test/my design"))).not.toContain(".github");
  expect(read(cwd, WORKFLOW)).toMatch(/ test\/my design\/out\/hunt.html\n +test\/my design\/cases\n/);
  expect(read(cwd, WORKFLOW).match(/working-directory: .*/g)).toEqual(
    Array(2).fill('working-directory: "test/my design"'),
  );
});

const stepsOf = (...parts: string[]): unknown[] =>
  (parse(read(...parts)) as { jobs: { design: { steps: unknown[] } } }).jobs.design.steps;

test(
  "each project of a monorepo gets a workflow at the top, which installs where its lock file is",
  { tags: ["slow"] },
  async () => {
    const { top, write } = scratchRepository();
    for (const file of ["package.json", "a/package-lock.json", "apps/b/package.json"]) write(file, "{}");
    for (const folder of ["a", "apps/b/test"]) await answer(`init ${join(linkTo(top), folder)}`);
    expect(stepsOf(top, WORKFLOW)[2]).toEqual({ run: "npm ci", "working-directory": "a" });
    const steps = stepsOf(top, ".github/workflows/faultline-apps-b-test.yml") as object[];
    expect(steps.filter((step) => "run" in step)).toMatchObject(
      ["apps/b", "apps/b/test", "apps/b/test"].map((folder) => ({ "working-directory": folder })),
    );
  },
);

test("in a workspace of pnpm with submodules, the workflow and the next steps use both", async () => {
  const { top, write } = scratchRepository();
  for (const file of ["pnpm-lock.yaml", ".gitmodules", "store/package.json"]) write(file, "");
  const { out } = await answer(`init ${join(linkTo(top), "store")}`);
  expect(out).toContain("pnpm add --save-dev vitest\n  pnpm exec vitest run");
  const [checkout, , install] = stepsOf(top, WORKFLOW);
  expect(checkout).toMatchObject({ with: { submodules: "recursive" } });
  expect(install).toEqual({
    run: "npm install --global --force corepack && corepack enable && pnpm install --frozen-lockfile",
  });
});

test("a repository that ignores the folder gets no workflow", async () => {
  const { top, write } = scratchRepository();
  write(".gitignore", "*");
  await answer(`init ${join(linkTo(top), "store")}`);
  expect(readdirSync(top)).not.toContain(".github");
  expect(stepsOf(top, "store", WORKFLOW)[2]).toEqual({ run: "npm ci" });
});

/** Returns another path of a folder, without a space. */
function linkTo(folder: string): string {
  const link = join(newFolder(), "link");
  symlinkSync(folder, link);
  return link;
}
