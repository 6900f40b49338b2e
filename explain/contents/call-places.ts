import { crc32c } from "../../engine/base/crc32c.ts";
import type { Endpoint } from "../../host/network.ts";
import type { ObservedMessage } from "../../sim/data-observer.ts";
import type { CallPlace } from "./contents.ts";

/** Returns the frames of a user's code on the current stack, the innermost first; undefined if there are none. */
export type CallLocator = () => readonly CallPlace[] | undefined;

type Places = ReturnType<CallLocator>;

/** Finds the user's call behind an event, also if the simulator carries the call out in a later step. */
export class CallPlaces {
  private readonly locate: CallLocator;
  private readonly deferred = new WeakMap<object, Places>();
  private readonly requests = new Map<string, Places>();
  private running: Places;

  constructor(locate: CallLocator) {
    this.locate = locate;
  }

  current(): Places {
    return this.locate() ?? this.running;
  }

  noteDeferred(work: object): void {
    this.deferred.set(work, this.current());
  }

  noteRunning(work: object | undefined): void {
    this.running = work && this.deferred.get(work);
  }

  noteRequest(from: string, to: Endpoint, bytes: Uint8Array): void {
    this.requests.set(nameOfRequest(from, to, bytes), this.current());
  }

  /** A reply has no place, because the handler has already returned when it is sent. */
  takePlacesOf({ from, to, port, bytes, request }: ObservedMessage): Places {
    if (request !== undefined) return undefined;
    const name = nameOfRequest(from, { host: to, port }, bytes);
    const places = this.requests.get(name);
    return this.requests.delete(name) ? places : this.current();
  }
}

function nameOfRequest(from: string, { host, port }: Endpoint, bytes: Uint8Array): string {
  return `${from} ${host} ${port} ${crc32c(bytes, 0, bytes.length)}`;
}
