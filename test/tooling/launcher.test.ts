import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import * as nodeModule from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { ES_MODULES } from "../../tooling/library-modules.js";
import { HASHED_FOLDERS } from "../../tooling/source-folders.js";

const repository = join(import.meta.dirname, "../..");
const BUNDLING = "faultline: bundling the sources\n";

/** Further entry points of the bundle. */
const ENTRIES = [
  ...Object.values(ES_MODULES),
  "loading/typescript.ts",
  "programs/wasi/thread/main.ts",
  ...["worker", "crash-worker", "check-program", "record-program"].map((name) => `cli/${name}.ts`),
];

let root: string;

/** Writes a source file with a time later than that of every earlier bundle. */
function write(path: string, content: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
  touch(path);
}

function touch(path: string): void {
  const soon = new Date(Date.now() + 60_000);
  utimesSync(join(root, path), soon, soon);
}

/** Sets the time of all sources to before that of any bundle. */
function settle(): void {
  const past = new Date(Date.now() - 3_600_000);
  const sources = ["cli/main.ts", "engine/engine.ts", "engine/part.ts", ...HASHED_FOLDERS, ...ENTRIES];
  const withFolders = (path: string): string[] => (path === "." ? [] : [path, ...withFolders(dirname(path))]);
  for (const path of sources.flatMap(withFolders)) {
    utimesSync(join(root, path), past, past);
  }
}

interface Outcome {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function launch(parameters: readonly string[] = [], nodeOptions: readonly string[] = []): Outcome {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [...nodeOptions, join(root, "cli/faultline.js"), ...parameters],
    { encoding: "utf8" },
  );
  return { status, stdout, stderr };
}

describe("the launcher", () => {
  /** A checkout after its first start, which bundles it. Each test gets a copy. */
  const started = mkdtempSync(join(tmpdir(), "faultline-checkout-"));
  let first: Outcome;

  beforeAll(() => {
    root = started;
    const launcher = ["cli/faultline.js", "files/changed-since.js"];
    for (const path of ["tooling", "vite.config.ts", "package.json", "package-lock.json", ...launcher]) {
      const filter = (source: string): boolean => source !== join(repository, "tooling/site");
      cpSync(join(repository, path), join(root, path), { recursive: true, preserveTimestamps: true, filter });
    }
    symlinkSync(join(repository, "node_modules"), join(root, "node_modules"));
    for (const folder of HASHED_FOLDERS) mkdirSync(join(root, folder), { recursive: true });
    for (const path of ENTRIES) write(path, "export {};\n");
    write("engine/part.ts", "");
    write("engine/engine.ts", 'export const words: string[] = ["one"];\n');
    write(
      "cli/main.ts",
      'import { words } from "../engine/engine.ts";\n' +
        "process.stdout.write(`${words.join()} ${process.argv.slice(2).join()} ${__FAULTLINE_BUILD__.length}\\n`);\n" +
        "process.exitCode = 3;\n",
    );
    settle();
    first = launch(["run", "--seeds"]);
  });

  afterAll(() => {
    rmSync(started, { recursive: true });
  });

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "faultline-checkout-"));
    onTestFinished(() => {
      rmSync(root, { recursive: true });
    });
    cpSync(started, root, { recursive: true, preserveTimestamps: true, verbatimSymlinks: true });
    settle();
  });

  it(
    "bundles on the first start, passes on arguments and exit code, and prints nothing on the next start",
    { tags: ["slow"] },
    () => {
      expect(first).toEqual({ status: 3, stdout: "one run,--seeds 12\n", stderr: BUNDLING });
      expect(launch(["list"])).toEqual({ status: 3, stdout: "one list 12\n", stderr: "" });
    },
  );

  it(
    "bundles again after a source was changed, added or removed, and reports it in one line",
    { tags: ["slow"] },
    () => {
      write("engine/engine.ts", 'export const words: string[] = ["two"];\n');
      expect(launch()).toMatchObject({ stdout: "two  12\n", stderr: BUNDLING });
      settle();
      expect(launch()).toMatchObject({ stderr: "" });
      write("engine/more.ts", "");
      expect(launch()).toMatchObject({ stderr: BUNDLING });
      rmSync(join(root, "engine/more.ts"));
      settle();
      expect(launch()).toMatchObject({ stderr: "" });
      rmSync(join(root, "engine/part.ts"));
      touch("engine");
      expect(launch()).toMatchObject({ stderr: BUNDLING });
    },
  );

  it.runIf("enableCompileCache" in nodeModule)(
    "keeps the compiled bundle for the next start",
    { tags: ["slow"] },
    () => {
      const temporary = join(root, "temporary");
      mkdirSync(temporary);
      vi.stubEnv("TMPDIR", temporary).stubEnv("NODE_COMPILE_CACHE", undefined);
      onTestFinished(() => void vi.unstubAllEnvs());
      const cold = launch();
      const kept = readdirSync(temporary, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
      expect(kept).not.toEqual([]);
      expect(launch()).toEqual(cold);
    },
  );

  it("reports the reason in one line if bundling fails", { tags: ["slow"] }, () => {
    write("cli/main.ts", "const = ;\n");
    const { status, stdout, stderr } = launch();
    expect([status, stdout]).toEqual([254, ""]);
    expect(stderr).toMatch(
      /^.*\nfaultline: the sources could not be bundled: \S*cli\/main.ts:1:7: Unexpected token\n$/,
    );
    write("cli/main.ts", 'import "./nowhere.ts";\nimport "./elsewhere.ts";\n');
    expect(launch().stderr).toMatch(
      /^.*\nfaultline: the sources could not be bundled: \S*cli\/main.ts:1:8: .*'.\/nowhere.ts'.* \(and 1 more\)\n$/,
    );
    rmSync(join(root, "node_modules"));
    expect(launch()).toEqual({
      status: 254,
      stdout: "",
      stderr: `${BUNDLING}faultline: packages are missing: run npm ci\n`,
    });
  });

  it("refuses to bundle packages that differ from the lock file", { tags: ["slow"] }, () => {
    write("engine/part.ts", 'export { Volume } from "memfs";\n');
    const path = join(root, "package-lock.json");
    const lock = readFileSync(path, "utf8");
    const changed = JSON.parse(lock) as { packages: Record<string, { version: string }> };
    const entry = changed.packages["node_modules/memfs"] as { version: string };
    const { version } = entry;
    entry.version = "9.9.9";
    write("package-lock.json", JSON.stringify(changed));
    const difference = `node_modules/memfs is ${version}, not 9.9.9`;
    expect(launch()).toEqual({
      status: 254,
      stdout: "",
      stderr: `${BUNDLING}faultline: packages do not match package-lock.json: run npm ci (${difference})\n`,
    });
    writeFileSync(path, lock);
    expect(launch()).toMatchObject({ status: 3 });
  });

  it("bundles again after packages were installed", { tags: ["slow"] }, () => {
    expect(launch()).toMatchObject({ stderr: "" });
    rmSync(join(root, "node_modules"));
    mkdirSync(join(root, "node_modules"));
    for (const name of readdirSync(join(repository, "node_modules"))) {
      if (name === ".package-lock.json")
        cpSync(join(repository, "node_modules", name), join(root, "node_modules", name));
      else symlinkSync(join(repository, "node_modules", name), join(root, "node_modules", name));
    }
    touch("node_modules/.package-lock.json");
    expect(launch()).toMatchObject({ status: 3, stderr: BUNDLING });
  });

  it("needs neither packages nor a lock file if it was installed with its bundle", { tags: ["slow"] }, () => {
    const sources = ["engine", "cli/main.ts", "files/changed-since.js"];
    for (const path of ["tooling", "vite.config.ts", "package-lock.json", "node_modules", ...sources]) {
      rmSync(join(root, path), { recursive: true });
    }
    expect(launch(["list"])).toEqual({ status: 3, stdout: "one list 12\n", stderr: "" });
  });

  it("refuses a version of Node that is too old", { tags: ["slow"] }, () => {
    const pretend = (version: string): string[] => {
      const code = `Object.defineProperty(process, "versions", { value: { ...process.versions, node: "${version}" } });`;
      return ["--import", `data:text/javascript,${encodeURIComponent(code)}`];
    };
    for (const version of ["18.20.4", "20.18.9"]) {
      const { status, stderr } = launch([], pretend(version));
      expect(status).toBe(254);
      expect(stderr).toMatch(`faultline: needs Node 20.19 or newer, and this is Node ${version} (`);
    }
    for (const version of ["20.19.0", "22.1.0"]) expect(launch([], pretend(version)).status).toBe(3);
  });
});
