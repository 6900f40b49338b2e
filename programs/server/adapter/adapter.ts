/** The types of an adapter, which tells Faultline how to start a server and how to talk to it. */
import type { Duration } from "../../../host/time.ts";
import type { ClientOperation, DataValue } from "../../../topologies/operations/operation.ts";
import type { Build } from "../../../topologies/definition/topology.ts";
import type { FolderOptions } from "../folder-options.ts";
import type { GracefulStopOptions } from "../graceful-stop.ts";
import type { CompiledOptions, SettingsOfRun } from "../program-design.ts";
import type { WorkloadOf } from "../../../topologies/definition/workload.ts";

/** The built-in operations that an adapter can have a method for. */
export type AdaptedOperation = Exclude<ClientOperation["op"], "write-many">;

/** The node on which a server is about to start. */
export interface StartingNode {
  /** The node's name, such as "n0", which is also its host name. */
  readonly id: string;
  /** The position of `id` in `ids`. */
  readonly index: number;
  readonly ids: readonly string[];
  /** Whether the node has served clients before, perhaps in the set-up of prepared disks. A first start that a fault cuts short is repeated with false. */
  readonly restarted: boolean;
  /** "old" if the node is about to run the program of `upgradeFrom`, and otherwise "new". */
  readonly build: Build;
  /** The values that the adapter's `settings` have in this run. They are the same for every node and start. */
  readonly settings: SettingsOfRun;
}

/** The path of a file or folder, or those files directly in `folder` for which `when` returns true. Sizes are in bytes. */
export type StaleFiles =
  | string
  | { readonly folder: string; readonly when: (file: { readonly name: string; readonly size: number }) => boolean };

/** The content of files, by their paths. A relative path begins at the mount point, which is the working directory. */
export type NodeFiles = Readonly<Record<string, string | Uint8Array>>;

/** A server's whole reply to a request. */
export interface HttpReply {
  readonly status: number;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
  readonly bytes: Uint8Array;
}

export type RedisWord = string | number | Uint8Array;

/** A value of Redis's protocol. A map is a list of keys and values in turn. Only an element of a list can be an error. */
export type RedisValue = string | number | null | readonly RedisValue[] | { readonly error: string };

/** A server's reply in Redis's protocol, with one of the two fields. */
export interface RedisReply {
  readonly value?: RedisValue;
  /** Such as "READONLY You can't write against a read only replica." */
  readonly error?: string;
}

/** A value in a query. A list becomes an array, as for `where k = any(…)`. */
export type PostgresValue = string | number | bigint | boolean | null | Uint8Array | readonly PostgresValue[];

/** A server's reply to one or more SQL statements. */
export interface PostgresReply {
  /** The rows of the last statement that returns any columns. Each value is a text, such as "12" or "t", or null. */
  readonly rows: readonly (readonly (string | null)[])[];
  /** How many rows were changed or returned by the last statement that counts them. */
  readonly count: number;
  /** What the last completed statement did, such as "UPDATE 1". The commit of a failed transaction gives "ROLLBACK". */
  readonly tag: string;
  readonly warnings: readonly string[];
  /** Such as "cannot execute INSERT in a read-only transaction". Undefined if all statements have succeeded. */
  readonly error?: string;
  /** The SQLSTATE of the error, such as "25006". */
  readonly code?: string;
}

/** Sends SQL in PostgreSQL's protocol. It takes one text, or is the tag of a template, whose values it quotes. */
export type PostgresClient = (
  sql: string | readonly string[],
  ...values: readonly PostgresValue[]
) => Promise<PostgresReply>;

/** How the client `postgres` logs in. */
export interface PostgresLogin {
  /** Default "postgres". */
  readonly user?: string;
  /** Default: the name of the user. */
  readonly database?: string;
  /** For a server that asks for it in clear text. */
  readonly password?: string;
}

/** A TCP connection. If it breaks or ends too early, its methods throw, and the operation's outcome is unknown. */
export interface ServerConnection {
  write(data: string | Uint8Array): Promise<void>;
  /** Returns the next line, without its "\n" or "\r\n". */
  readLine(): Promise<string>;
  /** Returns the next `count` bytes as text. Without `count`, it reads until the server closes the connection. */
  read(count?: number): Promise<string>;
  /** Like `read`, for a binary protocol. */
  readBytes(count?: number): Promise<Uint8Array>;
  /** Call this after a whole reply, to let a later call of `connect` get this connection. A further write undoes it. */
  keep(): void;
  /** Whether an earlier call has kept this connection, so that it needs no handshake. */
  readonly isReused: boolean;
  /** Sends a command in Redis's protocol, and returns its reply. */
  redis(...words: readonly RedisWord[]): Promise<RedisReply>;
  /** Logs in before its first query. */
  readonly postgres: PostgresClient;
}

/** Reaches the server on the node that a client has asked. No state of a connection outlasts the call, except by `keep`. */
export interface ServerClient {
  /**
   * Sends a request, and follows redirects. `target` is a path, or a URL such as "http://n1:8080/join" for another node
   * or port. A body that is neither text nor bytes is sent as JSON. A compressed reply is decoded, as by `fetch`.
   */
  readonly http: (
    method: string,
    target: string,
    body?: string | object,
    headers?: Readonly<Record<string, string>>,
  ) => Promise<HttpReply>;
  /** Opens a connection to the node's own server or its standard streams, or to an address such as "n1:6379". */
  readonly connect: (address?: string) => Promise<ServerConnection>;
  /** Sends a command in Redis's protocol to the node's own server. The commands of one call share a connection. */
  readonly redis: (...words: readonly RedisWord[]) => Promise<RedisReply>;
  /** Sends SQL to the node's own server. The queries of one call share a connection, so they can be a transaction. */
  readonly postgres: PostgresClient;
  /** Waits in simulated time. */
  readonly sleep: (milliseconds: number) => Promise<void>;
  /** A number that no other call of the adapter's methods has in this run, for a server that wants ids of requests. */
  readonly callId: number;
}

/**
 * What became of an operation. With `ok`, it is done; the `value` of a read is null if the key is missing. The other
 * four say that it certainly has not happened and never will: `unavailable` lets the client try another node, `failed`
 * is an error, `conflict` is a transaction that the server has aborted because of a concurrent one, and `mismatch` is a
 * cas that found another value, or a transfer that found too little.
 */
export type AdapterResult =
  | { readonly ok: true; readonly value?: DataValue | RedisValue | undefined }
  | { readonly unavailable: string }
  | { readonly failed: string }
  | { readonly conflict: string }
  | { readonly mismatch: true };

/** Carries out one kind of operation. If it returns nothing, the outcome is unknown. */
export type AdapterMethod<Name, Operation = ClientOperation> = (
  operation: Extract<Operation, { op: Name }>,
  client: ServerClient,
) => Promise<AdapterResult | undefined>;

/** What an operator changes when it restarts a node. The changes also hold for later starts. */
export interface StartChanges {
  /** They replace the adapter's arguments. */
  readonly args?: readonly string[];
  /** They are added to the adapter's variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** They are added to the adapter's files. A new one below the mount point is written to the disk, once and durably. */
  readonly files?: NodeFiles;
}

/** What the `operator` and the `actions` of an adapter can do. They run on a machine of their own. */
export interface Operator {
  readonly ids: readonly string[];
  readonly settings: SettingsOfRun;
  /** What the operator and the actions remember and share. It is empty at the start of each run. */
  readonly state: Record<string, unknown>;
  /**
   * Reaches a node's server over the network, and returns what `work` returns. Returns undefined if a connection fails, or
   * after `milliseconds` (default 1000). A request may then still take effect.
   */
  readonly ask: <Result>(
    id: string,
    work: (client: ServerClient) => Promise<Result>,
    milliseconds?: number,
  ) => Promise<Result | undefined>;
  /** Waits in simulated time. */
  readonly sleep: (milliseconds: number) => Promise<void>;
  /** Ends a node's server at once, and keeps it from starting until `restart`. No partition hinders this. */
  readonly kill: (id: string) => Promise<void>;
  /** Like `kill`, but if the adapter has `gracefulStop`, it sends that signal first and waits for the server's end. */
  readonly stop: (id: string) => Promise<void>;
  /** Stops a node's server if it runs, and starts it again. It does not wait until the server listens. */
  readonly restart: (id: string, changes?: StartChanges) => Promise<void>;
  /** Adds a step to the trace and to stories, in words such as "promotes n1". */
  readonly report: (text: string) => void;
}

/** A program that carries out the operations with a real client library. It takes the place of the adapter's methods. */
export interface ClientProgramOptions extends Pick<FolderOptions, "hostFolders" | "commands" | "rootFolder" | "user"> {
  /** It is named like the first argument of {@link serverDesign}. */
  readonly program: string | URL;
  /** The built-in operations that it carries out. Default: "read" and "write", or those of the adapter's `workload`. */
  readonly operations?: readonly AdaptedOperation[];
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly files?: NodeFiles;
  /**
   * How long a client waits for a result, unless its scenario gives up sooner: a text such as "15s", or nanoseconds. A
   * process that stays silent six times as long is killed. Default "5s".
   */
  readonly timeout?: string | Duration;
}

/** A server that an application uses. Its `options` mean the same as those of an adapter. */
export interface DatabaseServer {
  /** It is named like the first argument of {@link serverDesign}. */
  readonly program: string | URL;
  readonly options: Pick<StartOptions, "env" | "files" | "removeAtStart" | "hostFolders" | "setup"> & {
    readonly port: number;
    readonly args?: readonly string[];
    readonly diskImage?: string | URL;
  };
}

/** The options of {@link serverDesign} that say how its server is started and reached. */
export interface StartOptions extends CompiledOptions {
  /**
   * The port on which each node's server listens for clients. A node that clients skip needs none. With "stdin", the program
   * reads its operations from standard input: as lines of JSON, or as the adapter's methods write them. `nodes` is then 1
   * by default.
   */
  readonly port: number | "stdin" | ((node: StartingNode) => number | undefined);
  /**
   * The built-in operations that clients use. Default: all that have a method. For a program that reads lines of JSON, the
   * default is "read" and "write".
   */
  readonly operations?: readonly AdaptedOperation[];
  /**
   * The servers that an application uses, by their host names, as in `{ db: installedPostgres() }`. Each gets a further node,
   * and is ready before the application first starts. `nodes` is then `["app"]` by default.
   */
  readonly databases?: Readonly<Record<string, DatabaseServer>>;
  /** The nodes that run another program, such as a proxy or a database, with the path or URL of each. It needs `nodes`. */
  readonly programs?: Readonly<Record<string, string | URL>>;
  /** The program that clients use instead of the adapter's methods. It reads operations and prints results, as lines of JSON. */
  readonly clientProgram?: string | URL | ClientProgramOptions;
  /** The path or URL of the server's previous build. A hunt then also tests rolling upgrades from that build. */
  readonly upgradeFrom?: string | URL;
  /** Whether an upgraded node may return to the build of `upgradeFrom`. Default false. */
  readonly rollback?: boolean;
  readonly args?: readonly string[] | ((node: StartingNode) => readonly string[]);
  readonly env?: Readonly<Record<string, string>> | ((node: StartingNode) => Readonly<Record<string, string>>);
  /**
   * Files for each node, such as its configuration. No fault affects them, and the server's changes outlast restarts.
   */
  readonly files?: NodeFiles | ((node: StartingNode) => NodeFiles);
  /** Files or folders of the disk that are removed before each start, as a start script removes a stale pid file. */
  readonly removeAtStart?: readonly StaleFiles[] | ((node: StartingNode) => readonly StaleFiles[]);
  /** The user, the database and the password of the client `postgres`. */
  readonly postgres?: PostgresLogin;
  /** Whether the first node starts alone. The others follow one by one, once it has taken a write. */
  readonly joins?: boolean;
  /**
   * Whether most runs begin from the disks of a cluster that was set up once. Default: they do if the server is a program
   * for Linux whose first start costs much more than a restart.
   */
  readonly preparedDisks?: boolean;
  /**
   * Called on each node in its first start of a run, once the server listens, also if the run begins from prepared disks.
   * It is repeated until it returns true.
   */
  readonly setup?: (node: StartingNode, client: ServerClient) => Promise<boolean>;
  /**
   * Says whether a node leads after it has logged this line; undefined for other lines. Without it, faults for the
   * leader are injected into the node that sends most. `{ epoch }` says that it leads in this epoch, which deposes the
   * leaders of lower epochs and those without one.
   */
  readonly leads?: (line: string) => boolean | { readonly epoch: number } | undefined;
  /** Called once in each run, when the cluster has started. It may watch the nodes in an endless loop, and promote one. */
  readonly operator?: (operator: Operator) => Promise<void>;
  /** What hunts do to a node between and during faults, by name. An action returns false if it was not possible. */
  readonly actions?: Readonly<Record<string, (id: string, operator: Operator) => Promise<unknown>>>;
  /** The version of the server, such as "Redis 7.0.15". Cases keep it, and a replay with another version names both. */
  readonly version?: string;
  /** Whether values lose their padding, for a server that takes only a few dozen bytes. Default false. */
  readonly shortValues?: boolean;
  /** Whether connections may be kept for later calls. Default true. */
  readonly keepsConnections?: boolean;
  /**
   * What a failed fsync may do with its pages. With "marked-clean" (the default), they may never reach the disk, as on
   * Linux. With "stays-dirty", the next fsync always writes them.
   */
  readonly failedSync?: "marked-clean" | "stays-dirty";
  /**
   * Lets hunts and upgrades stop the server with a signal, and kill it only if it has not ended in time. With `port: "stdin"` and
   * no `signal`, they end its input instead. A WASI program can be stopped only in that way. Default false.
   */
  readonly gracefulStop?: boolean | GracefulStopOptions;
}

/** The options of {@link serverDesign} with a workload, which needs a method for each of its operations, unless a program reads them. */
export type WorkloadServerOptions<Operation extends { readonly op: string }> = StartOptions & {
  readonly workload: WorkloadOf<Operation>;
} & (string extends Operation["op"]
    ? Readonly<Record<string, unknown>>
    : | { readonly [Name in Operation["op"]]: AdapterMethod<Name, Operation> }
      | Required<Pick<StartOptions, "clientProgram">>
      | { readonly port: "stdin" });

/**
 * The options of {@link serverDesign}. Clients ask only for the operations that have a method here. A register, a counter,
 * a set, an account and a list of the same name must be different keys.
 */
export interface ServerOptions extends StartOptions {
  readonly read?: AdapterMethod<"read">;
  readonly write?: AdapterMethod<"write">;
  /** `from` is null if the key must be missing. */
  readonly cas?: AdapterMethod<"cas">;
  readonly delete?: AdapterMethod<"delete">;
  /** Its value is `[[key, value], ...]`. */
  readonly scan?: AdapterMethod<"scan">;
  /** Its value repeats the steps, with the list of numbers added to each step "r". */
  readonly txn?: AdapterMethod<"txn">;
  readonly increment?: AdapterMethod<"increment">;
  readonly "read-counter"?: AdapterMethod<"read-counter">;
  readonly add?: AdapterMethod<"add">;
  /** Its value is a list of numbers. */
  readonly "read-set"?: AdapterMethod<"read-set">;
  readonly deposit?: AdapterMethod<"deposit">;
  /** It gives `{ mismatch: true }` if `from` holds less than the amount. */
  readonly transfer?: AdapterMethod<"transfer">;
  /** Its value is `{ account: balance }`, with 0 for a missing account. */
  readonly "read-accounts"?: AdapterMethod<"read-accounts">;
}
