import { isAbsolute, relative } from "node:path";
import { text, UsageError, type Sentence } from "../../terminal/usage-error.ts";
import { declaresName, importPathOf, readSource } from "./platform-files.ts";
import type { GoPackage } from "./toolchain.ts";

const QUOTED_LINES = 6;
const SYSTEM_PACKAGES = new Map([
  ["syscall", "syscall"],
  ["unix", "golang.org/x/sys/unix"],
]);

/** Returns the first package with an error in its code, or without a file to compile. A full disk blames no package. */
export function findFailedPackage(output: string, packages: readonly GoPackage[]): GoPackage | undefined {
  const [, compiled, empty] = /^# (\S+)\n.*\.go:\d|(\S+): build constraints exclude all Go files/m.exec(output) ?? [];
  return packages.find(({ ImportPath }) => ImportPath === (compiled ?? empty));
}

/**
 * Shortens what Go printed, and adds the remedy if the platform is the cause. Go's other messages name their own.
 *
 * @param findOrigin translates the paths that Go printed
 */
export function explainGoFailure(
  output: string,
  failed?: GoPackage,
  findOrigin: (path: string) => string = String,
): UsageError {
  const [beforePackages = "", ofFirstPackage = beforePackages] = output.split(/^# .*\n/m);
  const lines = ofFirstPackage
    .replaceAll(/^\S.*?\.go(?=:\d)|(?<=all Go files in ).*/gm, (path) => shortenPath(findOrigin(path)))
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !line.startsWith("go: downloading "));
  const quoted = lines.slice(0, QUOTED_LINES).map((line) => text("go-line", { line }));
  if (lines.length > QUOTED_LINES) quoted.push(text("go-more-lines", { count: lines.length - QUOTED_LINES }));
  if (failed === undefined) return new UsageError(text("go-failed"), ...quoted);
  return new UsageError(
    text("go-not-compiled", { name: failed.ImportPath }),
    ...quoted,
    suggestRemedy(ofFirstPackage, failed),
  );
}

function suggestRemedy(errors: string, failed: GoPackage): Sentence {
  const path = importPathOf(failed);
  const missing = errors.match(/(?<=undefined: )[\w.]+/g) ?? [];
  const isEmpty = failed.GoFiles === undefined;
  const needed = (failed.IgnoredGoFiles ?? [])
    .filter((file) => !file.endsWith("_test.go"))
    .filter((file) => isEmpty || missing.some((name) => declaresName(readSource(failed, file), name)));
  const pure = needed.filter((file) => !/^(?:import |\t)"C"/m.test(readSource(failed, file)));
  const file = pure.find((name) => /unix|linux|amd64/.test(name)) ?? pure[0];
  if (file !== undefined) return text("go-add-platform-file", { file, path });
  if (needed[0] !== undefined) return text("go-needs-cgo", { file: needed[0] });
  for (const [short, system] of SYSTEM_PACKAGES) {
    const name = missing.find((each) => each.startsWith(`${short}.`));
    if (name !== undefined) return text("go-add-system-name", { name, system, path });
  }
  return text("go-correct-errors", { path });
}

function shortenPath(path: string): string {
  const short = isAbsolute(path) ? relative(".", path) : path;
  return short.startsWith("..") ? path : short || ".";
}
