/** Finds the parts of an installation of PostgreSQL, whose layout depends on who has packaged it. */
import { realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isFile, isFolder } from "../../../files/real-files.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import { toRealPath } from "../folder-options.ts";
import { explainMissing, findInstalled, POSTGRESQL } from "./known-servers.ts";

/** All paths are absolute, and have no links. */
export interface PostgresInstallation {
  readonly program: string;
  /** The folder of the libraries that the server loads, such as plpgsql.so. */
  readonly modules: string;
  readonly timeZones: readonly string[];
}

/** @param given the executable `postgres`. Default: the one on the PATH, or Debian's newest @throws MessageError */
export function findPostgres(given?: string | URL): PostgresInstallation {
  const path = given === undefined ? findInstalled(POSTGRESQL.programs[0]) : toRealPath(given);
  if (path === undefined) throw new MessageError(explainMissing(POSTGRESQL));
  if (!isFile(path)) throw new MessageError(text("folder-missing", { option: "program", path }));
  const program = realpathSync(path);
  const prefix = dirname(dirname(program));

  function findFolder(file: string, candidates: readonly string[]): string {
    const folder = candidates.find((each) => isFile(join(each, file)));
    if (folder === undefined) throw new MessageError(text("postgres-incomplete", { path: program, file }));
    return folder;
  }

  const below = (top: string): string[] => ["postgresql", "pgsql", ""].map((name) => join(prefix, top, name));
  const share = findFolder("postgres.bki", [...below("share"), join("/usr/share/postgresql", basename(prefix))]);
  const modules = findFolder("plpgsql.so", [...below("lib"), ...below("lib64")]);
  const zones = [join(share, "timezone"), join(prefix, "share/zoneinfo"), "/usr/share/zoneinfo"].find(isFolder);
  return { program, modules, timeZones: [join(share, "timezonesets"), ...(zones ? [zones] : [])] };
}
