import { EventEmitter } from "node:events";
import fs from "node:fs";
import http, { type ClientRequest } from "node:http";
import https from "node:https";
import net, { type Socket } from "node:net";
import timers from "node:timers";
import promised from "node:timers/promises";
import type { Patches, RealFunction } from "../patches/patches.ts";
import type { NodeProcess } from "../process/node-process.ts";
import type { Timeout } from "../process/timers.ts";
import { CallStack } from "./call-stack.ts";
import { asserts, onlyEnds, settlesPromise } from "./callbacks.ts";

/** The events by which an answer arrives. */
const ANSWERS = new Set<unknown>(["connect", "open", "response", "data", "line", "message", "end"]);

const BODY_READERS = ["text", "json", "arrayBuffer", "bytes", "blob"];

/** The calls by path whose results tests check. */
const FILE_CALLS = [
  "readFile",
  "writeFile",
  "appendFile",
  "readdir",
  "stat",
  "access",
  "mkdir",
  "rename",
  "rm",
  "unlink",
];

const followedClasses = new WeakSet<object>();

/** Takes the result of a call on the test's machine, and returns what the test gets. */
type Follower = (node: NodeProcess, stack: CallStack, call: (args: unknown[]) => never, args: never) => unknown;

/** Tells `OwnWork` what the test's machine starts. The functions must be the simulated ones already. */
export function patchStarts(patches: Patches): void {
  const follow = (owner: object, name: string, follower: Follower): void =>
    patches.replace(owner, name, function followed(this: unknown, node, args: unknown[], real) {
      if (!node.node.isTest) return real.apply(this, args);
      return follower(node, new CallStack(followed), (given) => real.apply(this, given) as never, args as never);
    });
  for (const owner of [globalThis, timers]) {
    for (const name of ["setTimeout", "setInterval", "setImmediate"]) follow(owner, name, timer(name));
  }
  follow(promised, "setTimeout", sleep);
  follow(promised.scheduler, "wait", sleep);
  follow(globalThis, "fetch", (node, stack, call, args: unknown[]) => {
    const { world } = node;
    followBodies(node);
    const address: unknown = Reflect.get(Object(args[0]) as object, "url") ?? args[0];
    return world.ownWork.follow(call(args), { what: `a request to ${String(address)}`, stack, isRequest: true });
  });
  for (const owner of [http, https]) for (const name of ["request", "get"]) follow(owner, name, request);
  follow(net.Socket.prototype, "connect", ({ world: { ownWork } }, stack, call, args: unknown[]) => {
    const step = ownWork.graph?.step(stack);
    const socket: Socket = call(args);
    const isPending = (): boolean => socket.connecting;
    const starter = (): string | undefined => stack.callerOf("node:net");
    ownWork.add({ what: "a connection that is being made", stack, isPending, starter, mayServe: true, step });
    return socket;
  });
  patches.replace(EventEmitter.prototype, "on", followListener);
  for (const name of FILE_CALLS) followFileCall(patches, name);
}

/** Follows a file call whose callback has assertions. */
function followFileCall(patches: Patches, name: string): void {
  const what = `a call of fs.${name}()`;
  patches.replace(fs.promises, name, ({ node, world }, args: unknown[], real) => {
    const result = real(...args);
    // The test may have mocked the function.
    return node.isTest && result instanceof Promise ? world.ownWork.followAssertions(result, what) : result;
  });
  patches.replace(fs, name, function followed({ node, world: { ownWork } }, args: unknown[], real) {
    const callback = args.at(-1) as RealFunction;
    if (!node.isTest || !asserts(callback)) return real(...args);
    const stack = new CallStack(followed);
    const step = ownWork.graph?.step(stack);
    let isOver = false;
    const result = real(...args.slice(0, -1), (...results: unknown[]) => {
      isOver = true;
      callback(...results);
    });
    ownWork.add({ what, stack, isPending: () => !isOver, starter: () => stack.caller, step });
    return result;
  });
}

/** Each process has its own class of responses, which ends with it. */
function followBodies({ loader, world }: NodeProcess): void {
  const { prototype } = loader.undici["Response"] as { readonly prototype: Record<string, RealFunction | undefined> };
  if (followedClasses.has(prototype)) return;
  followedClasses.add(prototype);
  for (const name of BODY_READERS) {
    const read = prototype[name];
    if (read === undefined) continue;
    prototype[name] = function followed(this: unknown) {
      const what = `the reading of a response by ${name}()`;
      return world.ownWork.follow(read.call(this) as Promise<unknown>, {
        what,
        stack: new CallStack(followed),
        isRequest: true,
      });
    };
  }
}

function timer(name: string): Follower {
  return (node, stack, call, [run, ...rest]: unknown[]) => {
    const { ownWork } = node.world;
    const { graph } = ownWork;
    const step = graph?.step(stack);
    const entering = function (this: unknown, ...args: unknown[]): unknown {
      graph?.enter(step);
      try {
        return (run as RealFunction).apply(this, args);
      } finally {
        graph?.enter(undefined);
      }
    };
    const timeout: Timeout = call([typeof run === "function" ? entering : run, ...rest]);
    const rejects = rest[1] instanceof Error && settlesPromise(run);
    const isPending = (): boolean => node.timers.has(timeout) && timeout.hasRef() && !onlyEnds(run) && !rejects;
    const starter = (): string | undefined => stack.caller;
    const what = `a timer of ${name}()`;
    const isSleep = graph !== undefined && settlesPromise(run);
    ownWork.add({ what, stack, isPending, starter, mayServe: name === "setImmediate", isSleep, step });
    return timeout;
  };
}

/** Follows a listener with assertions, which test nothing if the test ends before the answer that would call it. */
function followListener(
  this: EventEmitter,
  { node, world }: NodeProcess,
  args: unknown[],
  real: RealFunction,
): unknown {
  const [event, given] = args as [string, RealFunction & { readonly listener?: RealFunction }];
  if (!node.isTest || !ANSWERS.has(event) || typeof given !== "function" || !asserts(given.listener ?? given)) {
    return real.apply(this, args);
  }
  let wasCalled = false;
  const noting = function (this: unknown, ...values: unknown[]): unknown {
    wasCalled = true;
    return given.apply(this, values);
  };
  // That of once() is removed when it is called. Node finds a wrapped listener by the field `listener`.
  const added = given.listener === undefined ? Object.assign(noting, { listener: given }) : given;
  const since = world.simulation.kernel.now;
  const isDue = (): boolean =>
    this instanceof http.IncomingMessage ? !this.complete : world.ownWork.awaitsAnswer(since);
  const stack = new CallStack(followListener);
  world.ownWork.add({
    what: `the wait of a listener for "${event}"`,
    stack,
    isPending: () =>
      !wasCalled && Reflect.get(this, "destroyed") !== true && this.rawListeners(event).includes(added) && isDue(),
    starter: () => stack.callerOf("node:events", "node:net", "node:internal/streams/readable"),
    step: world.ownWork.graph?.step(stack),
  });
  return real.call(this, event, added);
}

const sleep: Follower = ({ world }, stack, call, args: unknown[]) =>
  Reflect.get(Object(args.at(-1)) as object, "ref") === false
    ? call(args)
    : world.ownWork.follow(call(args), { what: "a timer", stack, isSleep: true });

const request: Follower = ({ world: { ownWork } }, stack, call, args: unknown[]) => {
  const step = ownWork.graph?.step(stack);
  const sent: ClientRequest & { readonly res?: object | null } = call(args);
  const isPending = (): boolean => !sent.res && !sent.destroyed;
  const what = `a request to ${sent.protocol}//${sent.host}${sent.path}`;
  ownWork.add({ what, stack, isPending, starter: () => stack.caller, mayServe: true, isRequest: true, step });
  return sent;
};
