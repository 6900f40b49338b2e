import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const COMPILER = join(dirname(fileURLToPath(import.meta.resolve("typescript-native/package.json"))), "bin/tsc");

/** Declares a package that has no types. No module imports this file, so the compiler must be given it. */
const SEEDRANDOM = "sim/seedrandom-tychei.d.ts";

/**
 * Within a union, rolldown-plugin-dts prints a field's comment at the end of the previous line, where editors ignore it.
 * This plugin moves each such comment back to a line of its own.
 *
 * @type {import("rolldown").Plugin}
 */
const KEEP_FIELD_COMMENTS = {
  name: "keep-field-comments",
  renderChunk: (code) => code.replaceAll(/^( *)(\S.*;) (\/\*\*.*\*\/)$/gm, "$1$2\n$1$3"),
};

/**
 * Leaves out two things that users never see, to keep the package small: the comments of private members, and the list
 * of all ids of messages. That list only checks Faultline's own sources; the public type `Message` accepts any id.
 *
 * @type {import("rolldown").Plugin}
 */
const OMIT_INTERNALS = {
  name: "omit-internals",
  load: (path) =>
    path.endsWith(".d.ts")
      ? readFileSync(path, "utf8")
          .replaceAll(/^ +\/\*\*(?:(?!\*\/)[^])*\*\/\s*\n(?= +private )/gm, "")
          .replace(/(?<=^export type MessageId = ).*;/m, "string;")
      : null,
};

/** Editors show declarations without their indentation, which would only add to the package. @type {import("rolldown").Plugin} */
const OMIT_INDENTATION = { name: "omit-indentation", renderChunk: (code) => code.replaceAll(/^ +/gm, "") };

/**
 * Writes NAME.d.ts for each entry, and one further file with the types that entries share. The types of bundled packages
 * are copied in, because users do not install those packages.
 *
 * @param {string} folder a folder within the checkout, from which its packages can be found
 * @param {Readonly<Record<string, string>>} entries the source of each entry, by the entry's name
 * @param {readonly string[]} peers the packages that users install
 * @throws {Error} if the sources do not compile, or if the bundler warns
 */
export async function buildDeclarations(folder, entries, peers) {
  const { build } = await import("rolldown");
  const { dts } = await import("rolldown-plugin-dts");
  const compiled = join(folder, "types");
  compileDeclarations(compiled, Object.values(entries));
  await build({
    cwd: compiled,
    input: Object.fromEntries(
      Object.entries(entries).map(([name, source]) => [name, join(compiled, source.replace(/\.ts$/, ".d.ts"))]),
    ),
    external: [...peers, /^node:/],
    plugins: [OMIT_INTERNALS, dts({ dtsInput: true, tsconfig: false }), KEEP_FIELD_COMMENTS, OMIT_INDENTATION],
    // An unresolved import is only a warning to the bundler, but it would leave users without the imported types.
    onLog: (level, log, report) => report(level === "warn" ? "error" : level, log),
    // The warning about slow plugins would fail the build on a busy machine.
    checks: { pluginTimings: false },
    experimental: { attachDebugInfo: "none" },
    // Most shared parts are far smaller than a block of the disk.
    output: { dir: folder, codeSplitting: { groups: [{ name: "shared.d", minShareCount: 2 }] } },
  });
  rmSync(compiled, { recursive: true });
}

/**
 * Writes a declaration for each module with the native compiler, which is much faster than the one that the plugin calls.
 *
 * @param {string} outDir a folder to create
 * @param {readonly string[]} sources
 */
function compileDeclarations(outDir, sources) {
  const configuration = join(outDir, "tsconfig.json");
  const emitted = { noEmit: false, declaration: true, emitDeclarationOnly: true, rootDir: root, outDir };
  const settings = {
    extends: join(root, "tsconfig.base.json"),
    compilerOptions: { ...emitted, allowJs: true, types: ["node"] },
    files: [...sources, SEEDRANDOM].map((source) => join(root, source)),
  };
  mkdirSync(outDir);
  writeFileSync(configuration, JSON.stringify(settings));
  const { status, stdout, error } = spawnSync(process.execPath, [COMPILER, "--project", configuration], {
    cwd: root,
    encoding: "utf8",
  });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`the library does not compile\n${stdout}`);
}
