import { fileURLToPath } from "node:url";
import { serverDesign } from "faultline/server";

const SERVER = "org.h2.tools.Server -pg -pgAllowOthers -pgPort 5432 -baseDir /data -ifNotExists";
const CREATE_TABLE = "create table if not exists kv (k varchar primary key, v varchar)";

const findJar = (version) => fileURLToPath(new URL(`./installed/h2-${version}.jar`, import.meta.url));

/** Returns H2's server for PostgreSQL's protocol. A write counts as done only after CHECKPOINT SYNC. */
export const h2 = (version, fileSystem) =>
  serverDesign("java", {
    version: `H2 ${version}`,
    nodes: 1,
    port: 5432,
    fileSystem,
    args: ["-Xverify:none", "-cp", findJar(version), ...SERVER.split(" ")],
    postgres: { user: "sa", password: "secret", database: "store" },
    // Other sessions see a commit before its sync, so a power loss may take back what they have read.
    promises: ["values-written", "durable"],
    async setup(_node, { postgres }) {
      return (await postgres(CREATE_TABLE)).error === undefined;
    },
    async read({ key }, { postgres }) {
      // If the database has vanished, H2 creates an empty one. The read then says that its key is missing.
      await postgres(CREATE_TABLE);
      const { error, rows } = await postgres`select v from kv where k = ${key}`;
      if (error === undefined) return { ok: true, value: rows[0]?.[0] ?? null };
    },
    async write({ key, value }, { postgres }) {
      if ((await postgres`merge into kv key (k) values (${key}, ${value})`).error !== undefined) return;
      if ((await postgres("checkpoint sync")).error === undefined) return { ok: true };
    },
  });

export default h2("2.5.252", "ext4");
