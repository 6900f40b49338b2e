/** Tries `faultline build` in each way in which Go finds dependencies, and with the mistakes that users make. */
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { GO_VERSIONS, pathWithGo } from "../../../tooling/programs/compilers.js";
import { check } from "../../package/tools.js";
import { pattern, saying } from "../../support/bundled-saying.js";
import { run } from "../../support/run.js";
import { publishModule, unpackModules } from "../go-modules.js";

const MODULES = {
  "go.etcd.io/bbolt": "golang-github-coreos-bbolt-dev",
  "github.com/boltdb/bolt": "golang-github-boltdb-bolt-dev",
  "github.com/syndtr/goleveldb": "golang-github-syndtr-goleveldb-dev",
  "github.com/golang/snappy": "golang-github-golang-snappy-dev",
  "github.com/sirupsen/logrus": "golang-github-sirupsen-logrus-dev",
  "golang.org/x/sys": "golang-golang-x-sys-dev",
};
const BUILD = "faultline build ./cmd/server";
const RUN = "faultline run register --design ./design.mjs --seeds 1 --workers 1";
const REFUSED = 254;

const ADAPTER = String.raw`import { serverDesign } from "faultline/wasi";

async function ask(connect, ...parts) {
  const connection = await connect();
  await connection.write(parts.map(encodeURIComponent).join("=") + "\n");
  return { ok: true, value: decodeURIComponent(await connection.readLine()) || null };
}

export default serverDesign("store.wasm", {
  nodes: 1,
  port: 8000,
  read: ({ key }, { connect }) => ask(connect, key),
  write: ({ key, value }, { connect }) => ask(connect, key, value),
});
`;

/** A folder with a proxy, a module cache of its own, and the module of ./store/. */
class GoHome {
  /**
   * @param {string} project a folder in which the package is installed
   * @param {string} name
   * @param {string} version of Go
   */
  constructor(project, name, version) {
    this.folder = join(project, `_${name}`);
    this.module = join(this.folder, "store");
    this.proxy = join(this.folder, "proxy");
    this.gopath = unpackModules(join(this.folder, "debian"), MODULES);
    this.env = {
      PATH: `${join(project, "node_modules/.bin")}:${pathWithGo(version)}`,
      GOPROXY: pathToFileURL(this.proxy).href,
      GOMODCACHE: join(this.folder, "cache"),
      GOFLAGS: "-modcacherw",
      GITHUB_ACTIONS: "",
    };
    const modules = Object.keys(MODULES);
    for (const module of modules) publishModule(this.proxy, module, "v1.0.0", join(this.gopath, "src", module));
    cpSync(join(import.meta.dirname, "store"), this.module, { recursive: true });
    this.write("design.mjs", ADAPTER);
    this.write(
      "go.mod",
      `module example.com/store\ngo 1.24\n${modules.map((each) => `require ${each} v1.0.0\n`).join("")}`,
    );
  }

  /** @param {string} path @param {string} content */
  write(path, content) {
    mkdirSync(dirname(join(this.module, path)), { recursive: true });
    writeFileSync(join(this.module, path), content);
  }

  /** Runs a command in the module, and returns its output as one line. @param {string} command */
  async shell(command, expected = 0) {
    const { status, stdout } = await run(["bash", "-c", `exec 2>&1\n${command}`], this.module, this.env);
    check(`${command} exits with ${expected}`, status === expected, stdout);
    return stdout.replaceAll(/\s+/g, " ").trim();
  }

  /** @param {string} command @param {number} status @param {(string | RegExp)[]} parts */
  async requireOutput(command, status, ...parts) {
    const printed = await this.shell(command, status);
    for (const part of parts) check(`it says: ${part}`, pattern`${part}`.test(printed), printed);
  }

  /** Builds, requires all sources to stay as they are, and returns the program's hash. */
  async build(command = BUILD) {
    const list = async () => {
      const filter = ["-type", "f", "!", "-name", "*.wasm", "!", "-path", "*/cache/download/*"];
      return (await run(["find", ".", ...filter, "-printf", "%p %s %T@\n"], this.folder)).stdout;
    };
    const before = await list();
    await this.shell(`rm -f store.wasm; ${command}`);
    check("no file of the module, the cache or the GOPATH has changed", before !== "" && (await list()) === before);
    return createHash("sha256")
      .update(readFileSync(join(this.module, "store.wasm")))
      .digest("hex");
  }
}

/** Builds and runs a module whose dependencies are in the module cache. @param {string} project @param {string} version */
export async function checkModuleBuild(project, version) {
  const home = new GoHome(project, `module-${version}`, version);
  await home.shell("go mod tidy && go clean -modcache");
  await home.requireOutput(BUILD, 0, `with Go ${version}`);
  const first = await home.build(`GOPROXY=off ${BUILD}`);
  const otherGo = pathWithGo(version === GO_VERSIONS.newest ? GO_VERSIONS.oldest : GO_VERSIONS.newest);
  const misdirected = await home.build(`GOROOT=$(PATH='${otherGo}' go env GOROOT) ${BUILD}`);
  check("the program is the same if GOROOT names another Go", misdirected === first);
  await home.shell("cp -r . ../moved && cp -r ../cache ../moved-cache");
  const moved = await home.build(
    `GOMODCACHE=\${GOMODCACHE%cache}moved-cache faultline build ../moved/cmd/server --out ../moved/store.wasm && mv ../moved/store.wasm .`,
  );
  check("the program is the same from another folder and another cache", moved === first);
  await home.shell(RUN);
  await home.requireOutput(
    `echo >> cmd/server/main.go && ${RUN}`,
    REFUSED,
    saying("wasi-outdated", { source: /\S*cmd\/server\/main\.go/ }),
  );
}

/** @param {string} project */
export async function checkOtherLayouts(project) {
  const home = new GoHome(project, "layouts", GO_VERSIONS.newest);
  await home.shell("go mod tidy");

  const platform = (await home.shell("go env GOHOSTOS GOHOSTARCH")).replace(" ", "-");
  const toolchain = `go${GO_VERSIONS.newest}`;
  publishModule(
    home.proxy,
    "golang.org/toolchain",
    `v0.0.1-${toolchain}.${platform}`,
    await home.shell("go env GOROOT"),
  );
  const older = `PATH=${pathWithGo(GO_VERSIONS.oldest).split(":")[0]}:$PATH GOTOOLCHAIN=auto`;
  await home.requireOutput(`go mod edit -toolchain=${toolchain} && ${older} go env GOROOT`, 0, home.env.GOMODCACHE);
  // A program has the hash of go.mod, so both builds follow its edit.
  const plain = await home.build();
  check("a toolchain in the module cache builds the same", (await home.build(`${older} ${BUILD}`)) === plain);

  // The dependencies of this workspace come from the cache, except for one that is a member.
  await home.shell(`go work init . ${home.gopath}/src/go.etcd.io/bbolt`);
  await home.build();
  await home.shell(`${RUN} && rm go.work`);

  await home.shell("go mod vendor && go clean -modcache");
  await home.build(`GOPROXY=off ${BUILD}`);
  await home.shell(RUN);

  await home.shell(`cp -r cmd/server ${home.gopath}/src/server`);
  await home.build(`GO111MODULE=off GOPATH=${home.gopath} faultline build server`);
  await home.shell(RUN);
}

/** Makes each mistake, and follows the remedies that are Faultline's own. @param {string} project */
export async function checkBuildMistakes(project) {
  const home = new GoHome(project, "mistakes", GO_VERSIONS.newest);
  await home.requireOutput(`GOFLAGS="$GOFLAGS -mod=mod" ${BUILD}`, REFUSED, "missing go.sum entry", "go get");
  await home.shell("go mod tidy");

  const lock = 'package lock\nimport "golang.org/x/sys/unix"\nfunc take() { unix.Flock(0, unix.LOCK_EX) }\n';
  home.write("lock/lock_linux.go", lock);
  home.write("lock/lock.go", "package lock\nfunc Take() { take() }\n");
  home.write("locker/main.go", 'package main\nimport "example.com/store/lock"\nfunc main() { lock.Take() }\n');
  const remedy = "_platform/example.com/store/lock/lock_linux_wasip1.go";
  await home.requireOutput(
    "faultline build ./locker",
    REFUSED,
    " lock/lock.go:2:15: undefined: take",
    "lock_linux.go",
    remedy,
  );
  home.write(remedy, lock);
  home.write("_platform/example.com/typo/own_wasip1.go", "package typo\n");
  await home.requireOutput(
    "faultline build ./locker --platform _platform",
    0,
    "x/sys/unix",
    saying("go-platform-unused", { name: "example.com/typo" }),
  );

  home.write("sync/main.go", 'package main\nimport "golang.org/x/sys/unix"\nfunc main() { unix.Sync() }\n');
  const declaration = "_platform/golang.org/x/sys/unix/own_wasip1.go";
  await home.requireOutput(
    "faultline build sync/main.go",
    REFUSED,
    saying("go-add-system-name", { name: "unix.Sync" }),
    declaration,
  );
  home.write(declaration, "package unix\nfunc Sync() { typo() }\n");
  await home.requireOutput("faultline build ./sync --platform _platform", REFUSED, ` ${declaration}:2:15`);
  home.write(declaration, "package unix\nfunc Sync() {}\n");
  await home.build("faultline build ./sync --platform _platform");

  home.write("c/main.go", 'package main\nimport "C"\nfunc main() {}\n');
  home.write("c/pure.go", "//go:build pure\n\npackage main\nvar version string\nfunc main() { println(version) }\n");
  await home.shell("faultline build ./c --tags pure --ldflags='-X main.version=linked-in' && rm c/pure.go");
  await home.requireOutput("faultline build ./c", REFUSED, saying("go-needs-cgo", { file: /\S*main\.go/ }));
  await home.requireOutput("faultline build ./lock", REFUSED, saying("go-not-main"));
  await home.requireOutput("faultline build ./...", REFUSED, saying("go-not-one-package"));
  await home.requireOutput("faultline build", REFUSED, saying("go-name-program"));
  check("failed builds keep the last program", readFileSync(join(home.module, "store.wasm")).includes("linked-in"));
}
