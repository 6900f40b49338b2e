/** A `MessageChannel` within one process. Tracing libraries create one for their module hooks as they start. */
import { EventEmitter } from "node:events";
import threads from "node:worker_threads";
import type { NodeProcess } from "../process/node-process.ts";
import type { Patches } from "./patches.ts";

type Listener = (event: object) => void;

const ONLY_DATA = 'which is not simulated: use port.on("message") and send only data';

export function patchMessageChannel(patches: Patches): void {
  for (const owner of [globalThis, threads]) {
    patches.replace(owner, "MessageChannel", function (this: object, node) {
      const port1 = new Port(node);
      return Object.assign(this, { port1, port2: (port1.peer = new Port(node, port1)) });
    });
  }
  patches.replace(threads, "receiveMessageOnPort", (node) => node.refuse("called receiveMessageOnPort()", ONLY_DATA));
}

class Port extends EventEmitter {
  peer: Port | undefined;
  readonly #node: NodeProcess;
  readonly #inbox: unknown[] = [];
  #onmessage: Listener | null = null;

  constructor(node: NodeProcess, peer?: Port) {
    super();
    this.#node = node;
    this.peer = peer;
    this.on("removeListener", () => void (this.listenerCount("message") === 0 && this.unref()));
    this.on("newListener", (event: string) => {
      if (event !== "message" || this.listenerCount(event) > 0) return;
      this.ref();
      this.start();
    });
  }

  get onmessage(): Listener | null {
    return this.#onmessage;
  }

  set onmessage(listener: Listener | null) {
    this.removeEventListener("message", this.#onmessage);
    this.addEventListener("message", (this.#onmessage = listener));
  }

  addEventListener(type: string, listener: Listener | null, options?: { readonly once?: boolean }): void {
    if (!listener) return;
    // An emitter finds a wrapped listener by the property `listener` when it is to remove it.
    const wrapped = (data: unknown): void => {
      if (options?.once === true) this.off(type, listener);
      listener.call(this, { type, data, target: this, ports: [] });
    };
    if (!this.listeners(type).includes(listener)) this.on(type, Object.assign(wrapped, { listener }));
  }

  removeEventListener(type: string, listener: Listener | null): void {
    if (listener) this.off(type, listener);
  }

  postMessage(value: unknown, list: ArrayBuffer[] | { transfer?: ArrayBuffer[] } = []): void {
    const transfer = Array.isArray(list) ? list : (list.transfer ?? []);
    if (transfer.some((each) => each instanceof Port)) this.#node.refuse("transferred a MessagePort", ONLY_DATA);
    if (this.peer !== undefined) this.peer.#inbox.push(structuredClone(value, { transfer }));
    this.peer?.start();
  }

  /** Delivers the messages that have arrived. Without a listener, they wait. */
  start(): void {
    setImmediate(() => {
      if (this.#inbox.length === 0 || this.listenerCount("message") === 0) return;
      this.start();
      this.emit("message", this.#inbox.shift());
    });
  }

  close(): void {
    this.#inbox.length = 0;
    for (const port of this.peer === undefined ? [] : [this, this.peer]) {
      port.peer = undefined;
      port.unref();
      setImmediate(() => port.emit("close"));
    }
  }

  ref(): void {
    this.#node.keepAliveFor(this, this.peer !== undefined);
  }

  unref(): void {
    this.#node.keepAliveFor(this, false);
  }
}
