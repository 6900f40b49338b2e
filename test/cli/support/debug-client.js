/**
 * Runs Node with the given arguments under a debugger, as an editor does: through the inspector's WebSocket on loopback.
 * It prints a JSON of each pause and of how the program ended.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { basename } from "node:path";

const [expression = "", ...args] = process.argv.slice(2);
const child = spawn(process.execPath, ["--inspect-brk=127.0.0.1:0", ...args]);
const result = { pauses: /** @type {object[]} */ ([]), out: "", err: "" };
/** @type {Map<string, string>} */
const scripts = new Map();
/** @type {Map<number, (result: unknown) => void>} */
const waiting = new Map();
child.stdout.setEncoding("utf8").on("data", (text) => (result.out += String(text)));
child.stderr.setEncoding("utf8").on("data", (text) => (result.err += String(text)));

/** @param {RegExp} pattern */
async function printed(pattern) {
  while (!pattern.test(result.err)) await once(child.stderr, "data");
  return pattern.exec(result.err)?.[0] ?? "";
}

const socket = new WebSocket(await printed(/ws:\/\/127\.0\.0\.1\S+(?=\s)/));

/** @param {string} method @returns {Promise<unknown>} */
function post(method, params = {}) {
  const id = waiting.size + 1;
  socket.send(JSON.stringify({ id, method, params }));
  return new Promise((resolve) => void waiting.set(id, resolve));
}

/** @param {import("node:inspector").Debugger.PausedEventDataType} pause */
async function takePause({ reason, callFrames }) {
  if (reason !== "Break on start") {
    const files = callFrames.map(({ location }) => basename(scripts.get(location.scriptId) ?? ""));
    const depth = files.findIndex((file) => file.startsWith("design."));
    const { callFrameId, location } = callFrames[depth] ?? {};
    const answer = await post("Debugger.evaluateOnCallFrame", { callFrameId, expression, returnByValue: true });
    const evaluated = /** @type {{ result: { value: unknown } } | undefined} */ (answer);
    result.pauses.push({ line: (location?.lineNumber ?? -1) + 1, isTop: depth === 0, value: evaluated?.result.value });
  }
  await post("Debugger.resume");
}

socket.addEventListener("message", ({ data }) => {
  /** @type {unknown} */
  const parsed = JSON.parse(String(data));
  const message = /** @type {{ id: number, result: unknown, method: string, params: never }} */ (parsed);
  waiting.get(message.id)?.(message.result);
  if (message.method === "Debugger.scriptParsed") scripts.set(message.params["scriptId"], message.params["url"]);
  if (message.method === "Debugger.paused") void takePause(message.params);
});
await once(socket, "open");
await post("Debugger.enable");
await post("Runtime.runIfWaitingForDebugger");
await printed(/Waiting for the debugger to disconnect/);
socket.close();
await once(child, "close");
process.stdout.write(JSON.stringify({ ...result, code: child.exitCode }));
