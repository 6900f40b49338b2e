// Patroni on three nodes, each with its own PostgreSQL, and etcd on a fourth. Run prepare.sh first.
import { postgresProtocol, serverDesign } from "faultline/server";

const BIN = "/usr/lib/postgresql/15/bin";
const ETCD = "--data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379";
const IS_STREAMING = `select exists (select from pg_stat_wal_receiver where status = 'streaming')
  or not pg_is_in_recovery() and (select count(*) from pg_stat_replication where state = 'streaming') = 2`;

/** JSON is YAML too. README.md explains the settings. */
const configure = (id, mode) =>
  JSON.stringify({
    scope: "cluster",
    name: id,
    restapi: { listen: "0.0.0.0:8008", connect_address: `${id}:8008` },
    etcd3: { host: "etcd:2379" },
    bootstrap: {
      dcs: { ttl: 6, loop_wait: 2, retry_timeout: 2, postgresql: { use_pg_rewind: true }, ...mode },
      initdb: ["no-locale", "data-checksums", { "wal-segsize": "1" }],
      pg_hba: ["host all,replication all all trust"],
      post_bootstrap: `${BIN}/psql --command "create table kv (k text primary key, v text)"`,
    },
    postgresql: {
      listen: "0.0.0.0:5432",
      connect_address: `${id}:5432`,
      data_dir: "/data/postgresql",
      bin_dir: BIN,
      pgpass: "/tmp/pgpass",
      authentication: { superuser: { username: "postgres" }, replication: { username: "replicator" } },
      basebackup: { checkpoint: "fast" },
      parameters: {
        unix_socket_directories: "/tmp",
        shared_buffers: "4MB",
        autovacuum: "off",
        jit: "off",
        max_files_per_process: 64,
        recovery_init_sync_method: "syncfs",
      },
    },
  });

export function leads(line) {
  const promoted = postgresProtocol.leads(line);
  if (typeof promoted === "object") return promoted;
  if (line.includes("initialized a new cluster")) return { epoch: 1 };
  if (line.includes("the leader with the lock")) return true;
  return /a secondary|entering standby mode|Demoting self/.test(line) ? false : undefined;
}

/**
 * @param {object} mode further settings of the whole cluster
 * @param {Partial<import("faultline/server").ServerOptions>} options
 */
export const patroniWith = (mode, options) =>
  serverDesign("patroni", {
    rootFolder: new URL("./root", import.meta.url),
    nodes: ["n0", "n1", "n2", "etcd"],
    clients: ["n0", "n1", "n2"],
    programs: { etcd: "etcd" },
    port: ({ id }) => (id === "etcd" ? 2379 : 5432),
    args: ({ id }) => (id === "etcd" ? ETCD.split(" ") : ["/etc/patroni.yml"]),
    files: ({ id }) => ({ "/etc/patroni.yml": configure(id, mode) }),
    // Without it, initdb compares all time zones with that of the machine, which is a third of the calls of a first start.
    env: { TZ: "UTC" },
    fileSystem: "ext4",
    leads,
    // Two standbys can choose the same timeline.
    oneLeaderPerEpoch: false,

    // Faults begin when a failover is possible: both standbys stream, and etcd knows the synchronous one.
    async setup({ id }, { postgres, http }) {
      if (id === "etcd") return true;
      const { error, rows } = await postgres(IS_STREAMING);
      if (error !== undefined || rows[0][0] === "f") return false;
      return !mode.synchronous_mode || (await http("GET", `http://${id}:8008/cluster`)).text.includes("sync_standby");
    },

    read: postgresProtocol.read,
    write: postgresProtocol.write,
    ...options,
  });
