/** A correct native store that is a script, so that its runs are the same with every compiler and C library. */
import { O } from "../../../../programs/linux/abi/flags.ts";
import { encodeInternetAddress, FAMILY, SOCKET_TYPE } from "../../../../programs/linux/abi/socket-address.ts";
import { packInts } from "../../../../programs/linux/abi/words.ts";
import type { Language } from "../../../../programs/linux/languages/language.ts";
import { designOfServer } from "../../../../programs/server/adapter/server-design.ts";
import type { ServerClient } from "../../../../programs/server/index.ts";
import type { Design } from "../../../../topologies/definition/design.ts";
import { createScriptedProgram } from "./linux-world.ts";
import type { Script, ScriptedThread, Steps } from "./scripted-thread.ts";

const ADDRESS = encodeInternetAddress({ ip: "127.0.0.1", port: 80 });
const [SOL_SOCKET, SO_REUSEADDR] = [1, 2];

/** What a test changes in the store. */
interface StoreChanges {
  /** Runs at each start, before the store listens. */
  readonly start?: Script;
  /** Runs for each request, before its answer. */
  readonly serve?: (thread: ScriptedThread, key: string) => Steps;
  /** Whether it sets SO_REUSEADDR. It exits without a word if it cannot bind. Default true. */
  readonly reusesAddress?: boolean;
  readonly language?: Language;
}

export function designScriptedStore(changes: StoreChanges): Design {
  const program = createScriptedProgram((thread) => runStore(thread, changes), changes.language);
  return designOfServer(program, {
    nodes: 1,
    port: 80,
    read: async ({ key }, client: ServerClient) => ({ ok: true, value: (await ask(client, `GET ${key}`)) || null }),
    write: async ({ key, value }, client: ServerClient) =>
      (await ask(client, `SET ${key} ${value}`)) === "OK" ? { ok: true } : undefined,
  });
}

async function ask({ connect }: ServerClient, line: string): Promise<string> {
  const server = await connect();
  await server.write(`${line}\n`);
  return server.readLine();
}

function* runStore(thread: ScriptedThread, { start, serve, reusesAddress = true }: StoreChanges): Steps {
  yield* start?.(thread) ?? [];
  const folder = yield* thread.call("open", ".", O.RDONLY);
  const listener = yield* thread.call("socket", FAMILY.INET, SOCKET_TYPE.STREAM);
  if (reusesAddress) yield* thread.call("setsockopt", listener, SOL_SOCKET, SO_REUSEADDR, packInts(1), 4);
  if ((yield* thread.attempt("bind", listener, ADDRESS, ADDRESS.length)) !== 0) yield* thread.call("exit_group", 1);
  yield* thread.call("listen", listener);
  for (;;) {
    const client = yield* thread.call("accept", listener);
    const [, key = "", value] = (yield* readText(thread, client)).trim().split(" ");
    yield* serve?.(thread, key) ?? [];
    const reply = `${value === undefined ? yield* load(thread, key) : yield* store(thread, folder, key, value)}\n`;
    yield* thread.attempt("write", client, reply, reply.length);
    yield* thread.call("close", client);
  }
}

function* readText(thread: ScriptedThread, fd: number): Steps<string> {
  const bytes = Buffer.alloc(8192);
  return bytes.toString("utf8", 0, yield* thread.call("read", fd, bytes, bytes.length));
}

function* load(thread: ScriptedThread, key: string): Steps<string> {
  const file = yield* thread.attempt("open", key, O.RDONLY);
  if (typeof file === "string") return "";
  const value = yield* readText(thread, file);
  yield* thread.call("close", file);
  return value;
}

function* store(thread: ScriptedThread, folder: number, key: string, value: string): Steps<string> {
  const file = yield* thread.call("open", "new", O.WRONLY | O.CREAT | O.TRUNC, 0o600);
  yield* thread.call("write", file, value, value.length);
  yield* thread.call("fsync", file);
  yield* thread.call("close", file);
  yield* thread.call("rename", "new", key);
  yield* thread.call("fsync", folder);
  return "OK";
}
