import process from "node:process";
import { currentProcess } from "./current.ts";
import { applyTimeZone } from "./time-zone.ts";

type Variables = Record<string, string | undefined>;

const { env: realEnv } = process;

/** Returns the `process.env` of a program, which turns all that it is given into strings. */
export function environmentOf(initial: Readonly<Variables>): Variables {
  const changed = (variables: Variables): true => {
    if (currentProcess() !== undefined) applyTimeZone(variables["TZ"]);
    return true;
  };
  const set = (variables: Variables, name: string | symbol, value: unknown): boolean => {
    // Unlike String(), this throws for a symbol, as Node does.
    const [key, text] = ["".concat(name as string), "".concat(value as string)];
    if (key !== "") variables[key] = text;
    return changed(variables);
  };
  return new Proxy(
    { ...initial },
    {
      set,
      deleteProperty: (variables, name) => Reflect.deleteProperty(variables, name) && changed(variables),
      defineProperty(variables, name, descriptor) {
        const { configurable, writable, enumerable } = descriptor;
        const isPlain = configurable === true && writable === true && enumerable === true && "value" in descriptor;
        // Node refuses any other descriptor, and has the words for it.
        return isPlain ? set(variables, name, descriptor.value) : Reflect.defineProperty(realEnv, name, descriptor);
      },
    },
  );
}
