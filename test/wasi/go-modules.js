/** Stands in for `go get`, so that the gate builds the examples from Debian's sources without a proxy for modules. */
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The package of each module. They are only unpacked, because installing them would bring 150 others. */
const PACKAGES = {
  "go.etcd.io/etcd": "golang-etcd-server-dev",
  "github.com/gogo/protobuf": "golang-github-gogo-protobuf-dev",
  "github.com/golang/protobuf": "golang-github-golang-protobuf-1-3-dev",
  "github.com/syndtr/goleveldb": "golang-github-syndtr-goleveldb-dev",
  "github.com/golang/snappy": "golang-github-golang-snappy-dev",
};

/** @param {string} project a folder with go.mod and the example etcd-raft */
export function addDebianModules(project) {
  // Go looks for none of the project's own packages in a folder whose name begins with an underscore.
  const cwd = join(project, "_debian");
  mkdirSync(cwd);
  execFileSync("apt-get", ["download", ...Object.values(PACKAGES)], { cwd, stdio: "pipe" });
  for (const file of readdirSync(cwd)) execFileSync("dpkg", ["--extract", file, "."], { cwd });
  for (const module of Object.keys(PACKAGES)) {
    const source = `./_debian/usr/share/gocode/src/${module}`;
    // The module's own file also requires what only its tests and its other packages import.
    writeFileSync(join(project, source, "go.mod"), `module ${module}\n`);
    appendFileSync(join(project, "go.mod"), `require ${module} v0.0.0\nreplace ${module} => ${source}\n`);
  }
  // In Debian's version 3.4, the Raft library is still a part of etcd.
  const glue = join(project, "etcd-raft/main.go");
  writeFileSync(glue, readFileSync(glue, "utf8").replaceAll("go.etcd.io/raft/v3", "go.etcd.io/etcd/raft"));
}
