/** Makes PostgreSQL's data folder with the real `initdb`, and keeps it in the cache. */
import { spawnSync } from "node:child_process";
import { chownSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { contentHash } from "../../../files/content-hash.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import { hashFolder, listHostFolders, type ListedFolder } from "../../files/host-folders.ts";
import { buildOnce, evictUnused } from "../../linux/build-once.ts";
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

/** A version that lacks one of these settings does not get it. */
const SETTINGS = {
  listen_addresses: "'*'",
  unix_socket_directories: "''",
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

/** @throws MessageError if `initdb`, the schema or the migration fails */
export function provideImage(installation: PostgresInstallation, schema: Schema): PostgresImage {
  const limits = { option: "schema", entries: 10_000, mebibytes: 512 };
  const listed = listHostFolders(
    [installation.program, schema.path ?? []].flat().map((path) => ({ path })),
    limits,
  );
  const recipe = [listed.map((each) => hashFolder(each)), schema.migrate, SETTINGS, PROTOCOL_TABLES, LAST_STATEMENTS];
  const name = CACHE_PREFIX + contentHash(Buffer.from(JSON.stringify(recipe)));
  const cached = buildOnce(name, (fresh) => {
    // Another user may be unable to enter root's own TMPDIR, and the path of a socket must be short.
    const work = mkdtempSync("/tmp/faultline-postgresql-");
    try {
      new ImageBuilder(installation.program, work).build(listSqlFiles(listed[1]), schema.migrate);
      for (const part of ["data", "modules"]) cpSync(join(work, part), join(fresh, part), { recursive: true });
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  });
  evictUnused(cached, CACHE_PREFIX);
  const used = readFileSync(join(cached, "modules"), "utf8").match(/[^/\n]+$/gm) ?? [];
  const modules = ["libpqwalreceiver", ...used].map((module) => join(installation.modules, `${module}.so`));
  return { folder: join(cached, "data"), modules: modules.filter((path) => existsSync(path)).sort() };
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
  return cached;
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
  /** The variables of PostgreSQL, such as PGSERVICE, could lead a client to another server. */
  private readonly env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("PG")));
  private readonly bin: string;

  constructor(program: string, work: string) {
    this.work = work;
    this.data = join(work, "data");
    this.bin = dirname(program);
    this.asOwner = process.getuid?.() === 0 ? chooseOtherUser(program) : [];
  }

  /** @param sqlFiles undefined for the tables of the ready protocol */
  build(sqlFiles: readonly string[] | undefined, migrate: readonly string[] | undefined): void {
    const { work, data } = this;
    if (this.asOwner.length > 0) chownSync(work, NOBODY, NOBODY);
    this.runAsOwner("initdb", "-U postgres -A trust --no-locale -E UTF8 --wal-segsize=1 --no-sync".split(" "));
    const sample = readFileSync(join(data, "postgresql.conf"), "utf8");
    const settings = Object.entries(SETTINGS).filter(([name]) => sample.includes(`${name} = `));
    writeFileSync(join(data, "postgresql.conf"), settings.map(([name, value]) => `${name} = ${value}\n`).join(""));
    if (sqlFiles !== undefined) this.applySchema(sqlFiles, migrate);
    writeFileSync(join(data, "pg_hba.conf"), "host all,replication all all trust\n");
    // This start also records the settings in pg_control, where a standby compares them with its own.
    const tables = sqlFiles === undefined ? `${PROTOCOL_TABLES}\n` : "";
    const statements = tables + LAST_STATEMENTS.replace("LIST", join(work, "modules"));
    this.runAsOwner("postgres", ["--single", "-c", "exit_on_error=on", "-c", "fsync=off", "postgres"], statements);
  }

  private applySchema(sqlFiles: readonly string[], migrate: readonly string[] | undefined): void {
    const { work, data } = this;
    if (migrate === undefined && sqlFiles.length === 0) throw new MessageError(text("postgres-no-sql"));
    const psql = [join(this.bin, "psql"), "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1"];
    const [command = "", ...args] = migrate ?? [...psql, ...sqlFiles.map((path) => `--file=${path}`)];
    const DATABASE_URL = `postgresql://postgres@localhost/postgres?host=${work}`;
    const env = { ...this.env, PGHOST: work, PGUSER: "postgres", PGDATABASE: "postgres", DATABASE_URL };
    // This server trusts every client, so it listens only on a socket in a folder that no other user can enter.
    this.runAsOwner("pg_ctl", ["start", "-l", "log", "-o", `-c listen_addresses= -c fsync=off -k ${work}`]);
    try {
      run(basename(command), command, args, { env });
    } finally {
      this.runAsOwner("pg_ctl", ["stop", "-m", "fast"]);
    }
    rmSync(join(data, "postmaster.opts"));
  }

  private runAsOwner(name: string, args: readonly string[], input = ""): void {
    const env = { ...this.env, PGDATA: this.data, LC_ALL: "C", TZ: "GMT" };
    const [command, ...words] = [...this.asOwner, join(this.bin, name), ...args];
    run(name, command as string, words, { cwd: this.work, env, input });
  }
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

/** @throws MessageError that quotes the end of the program's output */
function run(name: string, command: string, args: readonly string[], options: Parameters<typeof spawnSync>[2]): void {
  const { error, status, stdout, stderr } = spawnSync(command, args, {
    ...options,
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  if (status === 0) return;
  const lines = (error?.message ?? (stderr.trim() || stdout.trim())).split("\n").slice(-QUOTED_LINES);
  throw new MessageError(
    text("postgres-not-prepared", { command: name, reason: lines.join(" ").replaceAll(/\s+/g, " ") }),
  );
}
