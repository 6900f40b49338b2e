// @module-tag posix
import { join } from "node:path";
import { zipSync } from "fflate/browser";
import { expect, test } from "vitest";
import { listHostFolders, type HostFolder } from "../../../../programs/files/host-folders.ts";
import { loadJava } from "../../../../programs/linux/languages/java.ts";
import { saying } from "../../../support/saying.ts";
import { writeProject } from "./write-project.ts";

const packJar = (manifest = ""): Uint8Array => zipSync({ "META-INF/MANIFEST.MF": Buffer.from(manifest) });

/** Returns the program's name, the arguments that the JVM gets, and the files that it sees besides its own. */
function load(args: readonly string[], hostFolders: readonly HostFolder[] = []) {
  const java = join(writeProject({ "bin/java": "", "lib/modules": "" }), "bin/java");
  const line = { args, env: {} };
  const { language, code, name } = loadJava(java, [], { hostFolders, listCommandLines: () => [line] });
  const files = listHostFolders(code).flatMap(({ at, entries }) =>
    entries.flatMap(({ relative, file }) => (file === undefined ? [] : join(at, relative))),
  );
  return { args: language.adapt(line).args.join(" "), files, name };
}

test("a jar moves together with what its manifest names, but an absolute path stays", () => {
  const system = join(writeProject({ "log.jar": packJar() }), "log.jar");
  const folder = writeProject({
    "bin/store.jar": packJar("Class-Path: ../lib/my%20w\r\n al.jar missing.jar\r\n"),
    "lib/my wal.jar": packJar(`Class-Path: ${encodeURI(system)} ../bin/store.jar\n`),
    "lib/unused.jar": packJar(),
  });
  const { args, files } = load(["-jar", join(folder, "bin/store.jar")]);
  expect(args).toContain("-jar /faultline/app/bin/store.jar");
  expect(files).toEqual([system, "/faultline/app/bin/store.jar", "/faultline/app/lib/my wal.jar"]);
});

test("a wildcard has a fixed order, and the program's own arguments stay as they are", () => {
  const folder = writeProject({ "b.jar": packJar(), "a.jar": packJar(), notes: "" });
  const { args } = load(["--add-opens", "a/b=c", "-cp", `${folder}/*:/only/simulated`, "Store", "-p", folder]);
  expect(args).toContain(`-cp /faultline/app/a.jar:/faultline/app/b.jar:/only/simulated Store -p ${folder}`);
});

test("a project's folder on the class path shows its classes, and the files that the adapter names", () => {
  const folder = writeProject({ "package.json": "", "db/Store.class": "", "out/junit.xml": "", "schema.sql": "" });
  const { files } = load(["-cp", folder, "db.Store"], [{ path: join(folder, "schema.sql") }]);
  expect(files).toEqual(["/faultline/app/schema.sql", "/faultline/app/db/Store.class"]);
});

test("a program with a class path is named after its main class, and a jar keeps the name of its file", () => {
  expect(load(["-cp", "/only/simulated", "db.Store", "store.conf"]).name).toBe("db.Store");
  expect(load(["-jar", "none.jar", "store.conf"]).name).toBeUndefined();
});

test("the adapter's collector replaces ours", () => {
  expect(load(["-jar", "none.jar"]).args).toContain("UseSerialGC");
  expect(load(["-XX:+UseG1GC", "-jar", "none.jar"]).args).not.toContain("UseSerialGC");
});

test("a damaged jar is named", () => {
  const jar = join(writeProject({ "store.jar": "cut off" }), "store.jar");
  expect(() => load(["-jar", jar])).toThrow(saying("linux-no-jar", { path: jar }));
});

test("missing jars and folders are answered with the script that installs them", () => {
  const project = writeProject({ "install.sh": "" });
  const installed = join(project, "installed");
  expect(() => load(["-cp", `${installed}/*`, "Store"])).toThrow(saying("server-not-installed"));
  expect(() => listHostFolders([{ path: installed }])).toThrow(saying("server-not-installed"));
  expect(() => listHostFolders([{ path: join(project, "misspelt") }])).toThrow(saying("folder-missing"));
});
