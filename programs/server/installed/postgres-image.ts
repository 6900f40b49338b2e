/** Makes PostgreSQL's data folder with the real `initdb`, and keeps it in the cache. */
import { spawnSync } from "node:child_process";
import { chownSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { contentHash } from "../../../files/content-hash.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import { hashFolder, listHostFolders, type ListedFolder } from "../../files/host-folders.ts";
import { buildOnce, evictUnused } from "../../linux/build-once.ts";
import { imageRecipes } from "../disk-images.ts";
import { PROTOCOL_TABLES } from "../protocols/postgres.ts";
import type { PostgresInstallation } from "./postgres-installation.ts";

/** How the tables of an image are made. */
export interface Schema {
  /** An absolute path. */
  readonly path?: string | undefined;
  readonly migrate?: readonly string[] | undefined;
}

export interface PostgresImage {
  readonly folder: string;
  /** The files in the installation's folder of modules that the server may load. */
  readonly modules: readonly string[];
}

/** A version or a build that refuses one of these settings does not get it. */
const SETTINGS = {
  listen_addresses: "*",
  unix_socket_directories: "",
  // Each connection is a process, and a node has a limit for those.
  max_connections: "40",
  shared_buffers: "4MB",
  max_wal_size: "2MB",
  min_wal_size: "2MB",
  wal_keep_size: "64MB",
  // These three save processes, and the loading of LLVM.
  autovacuum: "off",
  io_method: "sync",
  jit: "off",
  // At its start, the server opens this many descriptors to find its limit.
  max_files_per_process: "64",
  // A recovery then syncs the disk with one call, instead of opening and syncing each file.
  recovery_init_sync_method: "syncfs",
};

/** The templates would triple the size of the image. The last line lists the modules of the schema's extensions. */
const LAST_STATEMENTS = `update pg_database set datistemplate = false
drop database template0
drop database template1
vacuum freeze
copy (select distinct probin from pg_proc where probin is not null and oid not in (select conproc from pg_conversion)) to 'LIST'
`;

const CACHE_PREFIX = "postgresql-";
/** PostgreSQL refuses to run as root. */
const NOBODY = 65_534;
const QUOTED_LINES = 3;
/** Any other variable, such as PGSERVICE or DB_HOST, could lead a tool to the user's real database. */
const INHERITED = /^(PATH|HOME|USER|LOGNAME|TMPDIR|LANG|LC_\w+|LD_LIBRARY_PATH|JAVA_HOME|VIRTUAL_ENV)$/;
/** The commands of psql and the statements that read other files. */
const READS_OTHER_FILES = /\\(ir?|include\w*|copy|set|lo_import)\s|\\!|\bfrom\s+(program\s+)?'|\bpg_read_/i;
/** The rows of a table in a dump. */
const ROWS = /^COPY .* FROM stdin;$[^]*?^\\\.$/gm;

/** @throws MessageError if `initdb`, the schema or the migration fails */
export function provideImage(installation: PostgresInstallation, { path, migrate }: Schema): PostgresImage {
  const limits = { option: "schema", entries: 10_000, mebibytes: 512 };
  const listed = listHostFolders(
    [installation.program, path ?? []].flat().map((each) => ({ path: each })),
    limits,
  );
  const sqlFiles = listSqlFiles(listed[1]);
  const recipe = [listed.map((each) => hashFolder(each)), migrate, SETTINGS, PROTOCOL_TABLES, LAST_STATEMENTS];
  const command = migrate ?? (sqlFiles && createPsqlCommand(installation.program, sqlFiles));
  const build = (fresh: string): string => buildImage(installation.program, command, fresh);
  const hasUnknownInputs =
    migrate !== undefined || sqlFiles?.some((file) => READS_OTHER_FILES.test(readFileSync(file, "latin1"))) === true;
  const { cached, schema } = hasUnknownInputs
    ? buildInEachProcess(recipe, build)
    : { cached: buildOnce(nameInCache(recipe), build), schema: "" };
  const folder = join(cached, "data");
  imageRecipes.set(folder, hashRecipe([recipe, schema]));
  evictUnused(cached, CACHE_PREFIX);
  const used = readFileSync(join(cached, "modules"), "utf8").match(/[^/\n]+$/gm) ?? [];
  const modules = ["libpqwalreceiver", ...used].map((module) => join(installation.modules, `${module}.so`));
  return { folder, modules: modules.filter((path) => existsSync(path)).sort() };
}

/** A copy of a server that has shut down cleanly is a valid base backup. */
export function provideStandbyImage({ folder }: PostgresImage, primary: string): string {
  // Two calls of initdb give different control files, and a standby follows only a primary with its own.
  const identity = contentHash(Buffer.concat([readFileSync(join(folder, "global/pg_control")), Buffer.from(primary)]));
  const cached = buildOnce(CACHE_PREFIX + identity, (fresh) => {
    cpSync(folder, fresh, { recursive: true });
    writeFileSync(join(fresh, "standby.signal"), "");
    writeFileSync(join(fresh, "postgresql.auto.conf"), `primary_conninfo = 'host=${primary} user=postgres'\n`);
  });
  evictUnused(cached, CACHE_PREFIX);
  imageRecipes.set(cached, hashRecipe([imageRecipes.get(folder), primary]));
  return cached;
}

function nameInCache(recipe: unknown): string {
  return CACHE_PREFIX + hashRecipe(recipe);
}

function hashRecipe(recipe: unknown): string {
  return contentHash(Buffer.from(JSON.stringify(recipe)));
}

/**
 * Builds an image whose inputs are unknown. Two calls of `initdb` never give the same files, so an earlier image with the
 * same content is kept. Saved cases and `--resume` then see no change.
 *
 * @param build fills a folder, and returns the content of the database
 * @returns the folder in the cache, and a hash of that content without its rows, in which migrations put random ids
 */
function buildInEachProcess(recipe: unknown, build: (folder: string) => string): { cached: string; schema: string } {
  // All threads must use one image. They share the id of their process, and its start time, which is field 22.
  const started = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ")[19];
  const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8");
  const note = buildOnce(nameInCache([recipe, boot, process.pid, started]), (fresh) => {
    const image = join(fresh, "image");
    const content = build(image);
    const name = nameInCache([recipe, content]);
    const cached = buildOnce(name, (folder) => cpSync(image, folder, { recursive: true }));
    rmSync(image, { recursive: true });
    writeFileSync(join(fresh, "path"), cached);
    writeFileSync(join(fresh, "schema"), hashRecipe(content.replaceAll(ROWS, "")));
  });
  return { cached: readFileSync(join(note, "path"), "utf8"), schema: readFileSync(join(note, "schema"), "utf8") };
}

/** Returns the content of the database. @param command creates the tables. Default: those of the ready protocol */
function buildImage(program: string, command: readonly string[] | undefined, folder: string): string {
  // Another user may be unable to enter root's own TMPDIR, and the path of a socket must be short.
  const work = mkdtempSync("/tmp/faultline-postgresql-");
  try {
    const content = new ImageBuilder(program, work).build(command);
    for (const part of ["data", "modules"]) cpSync(join(work, part), join(folder, part), { recursive: true });
    return content;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

function createPsqlCommand(program: string, sqlFiles: readonly string[]): string[] {
  if (sqlFiles.length === 0) throw new MessageError(text("postgres-no-sql"));
  const options = ["--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1"];
  return [join(dirname(program), "psql"), ...options, ...sqlFiles.map((path) => `--file=${path}`)];
}

/** Sorts the files of a folder so that "V2" comes before "V10", and leaves out those that undo a migration. */
function listSqlFiles(schema: ListedFolder | undefined): string[] | undefined {
  const padNumbers = (name: string): string => name.replaceAll(/\d+/g, (digits) => digits.padStart(20, "0"));
  return schema?.entries
    .filter(({ relative }) => relative === "" || /(?<!\bdown)\.sql$/.test(relative))
    .toSorted((one, other) => (padNumbers(one.relative) < padNumbers(other.relative) ? -1 : 1))
    .flatMap(({ file }) => file?.path ?? []);
}

/** Runs the real programs that fill the folder `data` in a temporary folder. */
class ImageBuilder {
  private readonly work: string;
  private readonly data: string;
  /** The words before a command that runs as the owner of the data folder. */
  private readonly asOwner: readonly string[];
  private readonly env = Object.fromEntries(Object.entries(process.env).filter(([name]) => INHERITED.test(name)));
  private readonly bin: string;

  constructor(program: string, work: string) {
    this.work = work;
    this.data = join(work, "data");
    this.bin = dirname(program);
    this.asOwner = process.getuid?.() === 0 ? chooseOtherUser(program) : [];
  }

  build(command: readonly string[] | undefined): string {
    const { work, data } = this;
    if (this.asOwner.length > 0) chownSync(work, NOBODY, NOBODY);
    this.runAsOwner("initdb", "-U postgres -A trust --no-locale -E UTF8 --wal-segsize=1 --no-sync".split(" "));
    const settings = Object.entries(SETTINGS).filter(([name, value]) => this.accepts(name, value));
    writeFileSync(join(data, "postgresql.conf"), settings.map(([name, value]) => `${name} = '${value}'\n`).join(""));
    const content = command === undefined ? "" : this.createTables(command);
    writeFileSync(join(data, "pg_hba.conf"), "host all,replication all all trust\n");
    // This start also records the settings in pg_control, where a standby compares them with its own.
    const tables = command === undefined ? `${PROTOCOL_TABLES}\n` : "";
    const statements = tables + LAST_STATEMENTS.replace("LIST", join(work, "modules"));
    this.runAsOwner("postgres", ["--single", "-c", "exit_on_error=on", "-c", "fsync=off", "postgres"], statements);
    return content;
  }

  private accepts(name: string, value: string): boolean {
    try {
      this.runAsOwner("postgres", ["-C", name, `--${name}=${value}`]);
      return true;
    } catch {
      return false;
    }
  }

  /** Returns all that the command has stored, as SQL and settings. */
  private createTables([command = "", ...args]: readonly string[]): string {
    const { work, data } = this;
    const DATABASE_URL = `postgresql://postgres@localhost/postgres?host=${work}`;
    const env = { ...this.env, PGHOST: work, PGUSER: "postgres", PGDATABASE: "postgres", DATABASE_URL };
    // This server trusts every client, so it listens only on a socket in a folder that no other user can enter.
    this.runAsOwner("pg_ctl", ["start", "-l", "log", "-o", `-c listen_addresses= -c fsync=off -k ${work}`]);
    try {
      const start = Date.now();
      run(basename(command), command, args, { env });
      const dump = run("pg_dumpall", join(this.bin, "pg_dumpall"), [], { env });
      return removeChance(dump, start) + readFileSync(join(data, "postgresql.auto.conf"), "utf8");
    } finally {
      this.runAsOwner("pg_ctl", ["stop", "-m", "fast"]);
      rmSync(join(data, "postmaster.opts"));
    }
  }

  private runAsOwner(name: string, args: readonly string[], input = ""): void {
    const env = { ...this.env, PGDATA: this.data, LC_ALL: "C", TZ: "GMT" };
    const [command, ...words] = [...this.asOwner, join(this.bin, name), ...args];
    run(name, command as string, words, { cwd: this.work, env, input });
  }
}

/** Removes what differs between two dumps of one migration: the dump's random key, and the times at which its steps ran. */
function removeChance(dump: string, start: number): string {
  const isDuringMigration = (time: number): boolean => time > start - 1000 && time <= Date.now() + 1000;
  return dump
    .replaceAll(/^\\(un)?restrict \w+$/gm, "")
    .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)?/g, (time) =>
      isDuringMigration(Date.parse(`${time}Z`)) ? "now" : time,
    );
}

/**
 * Returns the words with which root runs PostgreSQL as another user. That user cannot reach an installation in /root, and
 * conda's builds do not work from a copy. It then keeps the least capability that helps; containers often lack the first.
 */
function chooseOtherUser(program: string): string[] {
  const plain = ["setpriv", `--reuid=${NOBODY}`, `--regid=${NOBODY}`, "--clear-groups"];
  const capable = ["dac_read_search", "dac_override"].map((name) => [
    ...plain,
    "--securebits=+no_setuid_fixup",
    `--inh-caps=+${name}`,
    `--ambient-caps=+${name}`,
  ]);
  const canExecute = ([command = "", ...words]: readonly string[]): boolean =>
    spawnSync(command, [...words, "test", "-x", program]).status === 0;
  return [plain, ...capable].find(canExecute) ?? plain;
}

/** Returns the program's output. @throws MessageError that quotes the end of that output */
function run(name: string, command: string, args: readonly string[], options: Parameters<typeof spawnSync>[2]): string {
  const { error, status, stdout, stderr } = spawnSync(command, args, {
    ...options,
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  if (status === 0) return stdout;
  const lines = (error?.message ?? (stderr.trim() || stdout.trim())).split("\n").slice(-QUOTED_LINES);
  throw new MessageError(
    text("postgres-not-prepared", { command: name, reason: lines.join(" ").replaceAll(/\s+/g, " ") }),
  );
}
