/** The public module "faultline/server", for testing an ordinary server through an adapter. */
export { serverDesign } from "./adapter/server-design.ts";
export { installedPostgres, type InstalledPostgres, type PostgresOptions } from "./installed/installed-postgres.ts";
export { etcdProtocol } from "./protocols/etcd.ts";
export { natsProtocol } from "./protocols/nats.ts";
export { postgresProtocol } from "./protocols/postgres.ts";
export { redisProtocol } from "./protocols/redis.ts";
export type {
  AdaptedOperation,
  AdapterMethod,
  AdapterResult,
  ClientProgramOptions,
  DatabaseServer,
  HttpReply,
  NodeFiles,
  Operator,
  PostgresClient,
  PostgresLogin,
  PostgresReply,
  PostgresValue,
  RedisReply,
  RedisValue,
  ServerClient,
  ServerConnection,
  ServerOptions,
  StaleFiles,
  StartChanges,
  StartingNode,
  StartOptions,
  WorkloadServerOptions,
} from "./adapter/adapter.ts";
export type { FolderOptions } from "./folder-options.ts";
export type { CompiledOptions, SettingsOfRun } from "./program-design.ts";
export type { StopSignalName } from "../program.ts";
export type { GracefulStopOptions } from "./graceful-stop.ts";
