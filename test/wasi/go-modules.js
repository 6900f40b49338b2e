/** Stands in for Go's proxy, so that the gate builds with real libraries, from Debian's sources. */
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { zipSync } from "fflate";

/** The Debian package of each module that the examples import. */
const EXAMPLE_MODULES = {
  "go.etcd.io/etcd": "golang-etcd-server-dev",
  "github.com/gogo/protobuf": "golang-github-gogo-protobuf-dev",
  "github.com/golang/protobuf": "golang-github-golang-protobuf-1-3-dev",
  "github.com/syndtr/goleveldb": "golang-github-syndtr-goleveldb-dev",
  "github.com/golang/snappy": "golang-github-golang-snappy-dev",
};

/**
 * Unpacks modules. Installing their packages would bring 150 others.
 *
 * @param {string} cwd a folder to create
 * @param {Readonly<Record<string, string>>} modules the Debian package of each module
 * @returns {string} a GOPATH
 */
export function unpackModules(cwd, modules) {
  mkdirSync(cwd, { recursive: true });
  execFileSync("apt-get", ["download", ...Object.values(modules)], { cwd, stdio: "pipe" });
  for (const file of readdirSync(cwd)) execFileSync("dpkg", ["--extract", file, "."], { cwd });
  const gopath = join(cwd, "usr/share/gocode");
  // A module's own file also requires what only its tests and its other packages import.
  for (const module of Object.keys(modules)) writeFileSync(join(gopath, "src", module, "go.mod"), `module ${module}\n`);
  return gopath;
}

/**
 * Adds a module to a folder that serves as GOPROXY=file://FOLDER. Its tests and its files for Windows are left out, because
 * `go mod tidy` would look for their imports.
 *
 * @param {string} proxy
 * @param {string} module
 * @param {string} version
 * @param {string} source
 */
export function publishModule(proxy, module, version, source) {
  const entries = readdirSync(source, { recursive: true, encoding: "utf8" })
    .filter((path) => !/^test\/|testdata\/|_(test|windows)\.go$/.test(path) && statSync(join(source, path)).isFile())
    // An archive may have a go.mod only at its top. Go gives those of a toolchain their names back.
    .map((path) => [
      `${module}@${version}/${path.replace(/\/go\.mod$/, "/_go.mod")}`,
      readFileSync(join(source, path)),
    ]);
  const folder = join(proxy, module, "@v");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${version}.info`), JSON.stringify({ Version: version }));
  writeFileSync(join(folder, `${version}.mod`), `module ${module}\n`);
  writeFileSync(join(folder, `${version}.zip`), zipSync(Object.fromEntries(entries), { level: 0 }));
}

/** @param {string} project a folder with go.mod and the example etcd-raft */
export function addDebianModules(project) {
  // Go looks for none of the project's own packages in a folder whose name begins with an underscore.
  const gopath = relative(project, unpackModules(join(project, "_debian"), EXAMPLE_MODULES));
  for (const module of Object.keys(EXAMPLE_MODULES))
    appendFileSync(
      join(project, "go.mod"),
      `require ${module} v0.0.0\nreplace ${module} => ./${gopath}/src/${module}\n`,
    );
  // In Debian's version 3.4, the Raft library is still a part of etcd.
  const glue = join(project, "etcd-raft/main.go");
  writeFileSync(glue, readFileSync(glue, "utf8").replaceAll("go.etcd.io/raft/v3", "go.etcd.io/etcd/raft"));
}
