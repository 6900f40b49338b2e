/** Provides the compilers of the guides. Go and a new Rust come from conda-forge, and `.ci/run` installs Debian's Rust and clang. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fromCondaForge } from "./conda-forge.js";

/** The oldest and the newest Go that `faultline build` supports. */
export const GO_VERSIONS = { oldest: "1.24.13", newest: "1.26.3" };

/** Returns a PATH on which `go` has this version. @param {string} version */
export function pathWithGo(version) {
  return [dirname(fromCondaForge([`go-nocgo=${version}`], "go")), process.env["PATH"]].join(delimiter);
}

/** Current crates, such as that of the manual's library, need a newer Rust than Debian 12 has. */
const RUST_FOR_CRATES = "1.90.0";

/**
 * Returns the variables with which `cargo` builds current crates.
 *
 * @param {string} folder a folder to create
 */
export function provideNewRust(folder) {
  const installed = dirname(fromCondaForge([`rust=${RUST_FOR_CRATES}`], "cargo"));
  mkdirSync(folder, { recursive: true });
  // The package also brings a C compiler, which would hide the machine's own.
  for (const program of ["cargo", "rustc"]) symlinkSync(join(installed, program), join(folder, program));
  return {
    PATH: [folder, process.env["PATH"]].join(delimiter),
    CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_LINKER: "cc",
  };
}

/** The variables of Go that only say where it may write. All others can change what it builds, or with which compiler. */
const GO_FOLDERS = ["GOCACHE", "GOTMPDIR"];

/** Returns the variables that hide the settings for this machine's own Go, also those of `go env -w`. Go ignores an empty variable. */
function hideGoSettings() {
  const names = Object.keys(process.env).filter((name) => /^(GO[A-Z\d]+|CGO_\w+)$/.test(name));
  /** @type {[string, string][]} */
  const emptied = names.filter((name) => !GO_FOLDERS.includes(name)).map((name) => [name, ""]);
  return { ...Object.fromEntries(emptied), GOENV: "off", GOTOOLCHAIN: "local" };
}

/** Returns the variables with which `go` works as the guides show it. */
export function provideGo() {
  return { ...hideGoSettings(), PATH: pathWithGo(GO_VERSIONS.newest), GOPROXY: "off", GOSUMDB: "off" };
}

/** Debian 12 has Rust 1.63, in which the target still has its old name. */
const DEBIAN_RUST_TARGET = "/usr/lib/rustlib/wasm32-wasi";
const DEBIAN_RUSTC = '#!/bin/bash\nexec /usr/bin/rustc "${@/wasm32-wasip1/wasm32-wasi}"\n';
const DEBIAN_CARGO = '#!/bin/bash\nexec /usr/bin/cargo "$@"\n';

/**
 * Returns the variables with which `go`, `rustc`, `cargo` and `clang` work as the guides show them.
 *
 * @param {string} folder a folder to create
 * @throws if a compiler is missing
 */
export function provideCompilers(folder) {
  mkdirSync(folder, { recursive: true });
  if (existsSync(DEBIAN_RUST_TARGET)) {
    writeFileSync(join(folder, "rustc"), DEBIAN_RUSTC, { mode: 0o755 });
    // A newer Cargo on the PATH would pass options that this compiler does not know.
    writeFileSync(join(folder, "cargo"), DEBIAN_CARGO, { mode: 0o755 });
  }
  const go = provideGo();
  const variables = { ...go, PATH: [folder, go.PATH].join(delimiter) };
  for (const compiler of ["rustc", "clang"]) {
    try {
      execFileSync(compiler, ["--version"], { env: { ...process.env, ...variables } });
    } catch (cause) {
      throw new Error(`${compiler} is missing; on Debian 12, '.ci/run wasi-full' installs it`, { cause });
    }
  }
  return variables;
}
