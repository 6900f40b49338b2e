/** Checks how `installedPostgres` runs migrations, with the real PostgreSQL. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../package/tools.js";

const PRINT_IMAGE = `import { installedPostgres } from "faultline/server";
console.log(installedPostgres(JSON.parse(process.argv[2])).options.diskImage);`;

const STANDBY = `import { installedPostgres, postgresProtocol, serverDesign } from "faultline/server";
const settings = { default_transaction_isolation: "serializable" };
const { program, options } = installedPostgres({ settings });
const diskImage = { n0: options.diskImage, n1: installedPostgres({ settings, standbyOf: "n0" }).options.diskImage };
export default serverDesign(program, { ...options, ...postgresProtocol, nodes: 2, fileSystem: "ext4", diskImage });`;

/** @param {import("./project.js").Project} project */
export function checkMigrations(project) {
  const write = (/** @type {string} */ file, /** @type {string} */ content) =>
    writeFileSync(join(project.folder, file), content);
  const provideImage = (/** @type {object} */ options) => {
    const env = { DIRECT_URL: "real-database", DB_HOST: "real-database" };
    const command = [process.execPath, "image.mjs"];
    const { status, stdout, text } = project.faultline([JSON.stringify(options)], { command, env });
    if (status !== 0) throw new Error(text);
    return stdout;
  };
  mkdirSync(join(project.folder, "migrations"));
  write("image.mjs", PRINT_IMAGE);

  const migration = { schema: "migrations", migrate: ["sh", "migrate.sh"] };
  const script = "env >> seen.txt; psql -c 'create table applied as select now()'\n";
  write("migrate.sh", script);
  const first = provideImage(migration);
  check("a migration that gives the same database keeps its image", provideImage(migration) === first);
  write("migrate.sh", `${script}psql -c 'create table added ()'\n`);
  check("a changed script of a migration gives a new image", provideImage(migration) !== first);
  const seen = readFileSync(join(project.folder, "seen.txt"), "utf8");
  check("each command has run the migration once", seen.match(/^DATABASE_URL=/gm)?.length === 3, seen);
  check("a migration gets no address of another database", !seen.includes("real-database"), seen);

  write("migrations/1.sql", "\\ir ../included.sql\n");
  const images = ["a", "b"].map((table) => {
    write("included.sql", `create table ${table} ();`);
    return provideImage({ schema: "migrations" });
  });
  check("a changed file that the schema includes gives a new image", images[0] !== images[1]);
}

/** Each part has a cache of its own, as on another machine. @param {import("./project.js").Project} project */
export function checkMergedImages(project) {
  const write = (/** @type {string} */ file, /** @type {string} */ content) =>
    writeFileSync(join(project.folder, file), content);
  const runPart = (/** @type {number} */ part) => {
    const words = `run calm-requests --design ./parts.mjs --seeds 2 --workers 1 --shard ${part}/2 --blob ${part}.blob`;
    project.faultline(words.split(" "), { env: { XDG_CACHE_HOME: join(project.folder, `machine-${part}`) } });
  };
  const merge = () => project.faultline(["merge", "1.blob", "2.blob"]);
  const script = "psql -c 'create table kv (k text primary key, v text); create table ids as select random()'\n";
  write("parts.mjs", STANDBY.replaceAll("({ settings", '({ migrate: ["sh", "parts.sh"], settings'));
  write("parts.sh", script);
  for (const part of [1, 2]) runPart(part);
  const same = merge();
  check("parts that have made their own images are merged", same.status !== 254, same.text);
  write("parts.sh", `${script}psql -c 'create table added ()'\n`);
  runPart(2);
  const other = merge();
  check("but not if their tables differ", other.status === 254 && other.text.includes("diskImage"), other.text);
}

/** @param {import("./project.js").Project} project */
export function checkSerializableStandby(project) {
  writeFileSync(join(project.folder, "standby.mjs"), STANDBY);
  const { status, text } = project.faultline(["run", "contention", "--design", "./standby.mjs", "--seeds", "1"]);
  check("a standby at the level serializable does not keep a run from being judged", status === 0, text);
}
