import { Mutex } from "../../engine/index.ts";
import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import type { BlockEvent } from "../definition/events.ts";
import { beginSealed, finishSealed, openSealed, SealedFile, type Seal } from "../replication/sealed-file.ts";
import { checkHost, createAwaitCheck, misuseError } from "./misuse.ts";

const awaitedValues = createAwaitCheck("openValues");

export const VALUES_SEAL: Seal = {
  magic: 0x534c4156,
  version: 1,
  what: "the values",
  name: "VALUES",
  maxBytes: 1 << 26,
  remedy: "replace the node's disk",
};

/** A few plain values that survive a power loss, such as an epoch or a vote. */
export interface DurableValues<Values> {
  get<Name extends keyof Values>(name: Name): Values[Name];
  /** Changes some values atomically. `get` returns them once they are durable, which is when this resolves. */
  set(changes: Partial<Values>): Promise<void>;
}

/**
 * Opens the values on the node's disk. Call it once per start.
 *
 * @param initial the defaults, which `get` returns for values that were never set
 */
export function openValues<Values extends object>(host: Host, initial: Values): Promise<DurableValues<Values>> {
  checkHost("openValues(host, initial)", host);
  return awaitedValues(recoverValues(host, initial));
}

async function recoverValues<Values extends object>(host: Host, initial: Values): Promise<DurableValues<Values>> {
  const file = new ValuesFile(host.fs("local"), "/");
  await file.recover();
  const current = (): Values => ({ ...initial, ...file.current });
  const { recorder } = host;
  recorder?.trace({ kind: "values-opened" } satisfies BlockEvent, current());
  return {
    get(name) {
      const stored = file.current as Values | undefined;
      return (stored !== undefined && Object.hasOwn(stored, name) ? stored : current())[name];
    },
    set(changes) {
      if (typeof (changes as unknown) === "string") throw misuseError("set({ name: value })", "an object", changes);
      recorder?.trace({ kind: "values-saving" } satisfies BlockEvent, changes);
      return file.change(
        changes,
        recorder && (() => recorder.trace({ kind: "values-saved" } satisfies BlockEvent, current())),
      );
    },
  };
}

class ValuesFile extends SealedFile<object> {
  protected readonly seal = VALUES_SEAL;
  private readonly codec = new Codec();
  private readonly lock = new Mutex();

  change(changes: object, onDurable: (() => void) | undefined): Promise<void> {
    // The codec leaves out undefined, so a restart would silently bring back the initial value.
    const [name] = Object.entries(changes).find(([, value]) => value === undefined) ?? [];
    if (name !== undefined) throw new TypeError(`cannot store undefined as '${name}': use null`);
    return this.lock.run(() => {
      const written = this.write({ ...this.current, ...changes });
      // Awaiting the write here would delay the caller, and so change the run. The caller gets any error.
      if (onDurable !== undefined) void written.then(onDurable, () => undefined);
      return written;
    });
  }

  protected encode(values: object): Uint8Array {
    const writer = beginSealed(this.seal);
    writer.bytes(this.codec.encode(values));
    return finishSealed(writer);
  }

  protected decode(bytes: Uint8Array): object {
    return this.codec.decode(openSealed(bytes, this.seal).bytes()) as object;
  }
}
