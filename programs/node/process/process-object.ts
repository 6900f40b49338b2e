import { Console } from "node:console";
import { EventEmitter } from "node:events";
import process from "node:process";
import { Writable } from "node:stream";
import type { NodeProcess } from "./node-process.ts";

const FIRST_PID = 1_000;

type Variables = Record<string, string | undefined>;

const { env: realEnv } = process;

/**
 * Returns the `process` of a program: its own values and listeners. The functions are Node's, which patches/ replaces.
 */
export function processObjectFor(node: NodeProcess): NodeJS.Process {
  const { file, args, env } = node.node.program;
  const own = {
    argv: [process.execPath, file, ...args],
    execArgv: [],
    config: process.config,
    env: environmentOf(env),
    pid: node.node.pid ?? FIRST_PID + node.host.incarnation,
    ppid: 1,
    title: "node",
    exitCode: undefined,
    _exiting: false,
    noDeprecation: false,
    throwDeprecation: false,
    // Code of a process that has ended may still be unwinding, but must not keep itself running.
    nextTick(...args: Parameters<typeof process.nextTick>) {
      if (node.node.process === node) process.nextTick(...args);
    },
    mainModule: undefined,
    // Hide the test runner's IPC channel, which the program would otherwise inherit.
    send: undefined,
    channel: undefined,
    connected: undefined,
    disconnect: undefined,
  };
  const streams = {
    stdin: () => node.node.openInput(node),
    stdout: () => outputOf(node, 1),
    stderr: () => outputOf(node, 2),
  };
  const object = Object.create(process, {
    ...Object.getOwnPropertyDescriptors(new EventEmitter()),
    ...Object.getOwnPropertyDescriptors(own),
  }) as NodeJS.Process;
  for (const [name, create] of Object.entries(streams)) {
    let stream: unknown;
    Object.defineProperty(object, name, { get: () => (stream ??= create()), configurable: true, enumerable: true });
  }
  return object;
}

export function consoleFor({ process: { stdout, stderr } }: NodeProcess): Console {
  return Object.assign(new Console({ stdout, stderr, colorMode: false }), { Console });
}

function outputOf(node: NodeProcess, fd: number): Writable {
  const write = (bytes: Buffer, _: unknown, done: () => void): void => {
    node.world.journal.output(node, bytes.toString(), fd);
    done();
  };
  return Object.assign(new Writable({ write }), { fd, isTTY: false });
}

/** Returns the `process.env` of a program, which turns all that it is given into strings. */
function environmentOf(initial: Readonly<Variables>): Variables {
  const set = (variables: Variables, name: string | symbol, value: unknown): boolean => {
    // Unlike String(), this throws for a symbol, as Node does.
    const [key, text] = ["".concat(name as string), "".concat(value as string)];
    if (key !== "") variables[key] = text;
    return true;
  };
  return new Proxy(
    { ...initial },
    {
      set,
      defineProperty(variables, name, descriptor) {
        const { configurable, writable, enumerable } = descriptor;
        const isPlain = configurable === true && writable === true && enumerable === true && "value" in descriptor;
        // Node refuses any other descriptor. Passing it to the real `process.env` throws Node's own error.
        return isPlain ? set(variables, name, descriptor.value) : Reflect.defineProperty(realEnv, name, descriptor);
      },
    },
  );
}
