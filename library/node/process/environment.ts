import process from "node:process";

type Variables = Record<string, string | undefined>;

const { env: realEnv } = process;

/** Returns the `process.env` of a program, which turns all that it is given into strings. */
export function environmentOf(initial: Readonly<Variables>): Variables {
  const set = (variables: Variables, name: string | symbol, value: unknown): boolean => {
    // Unlike String(), this throws for a symbol, as Node does.
    const [key, text] = ["".concat(name as string), "".concat(value as string)];
    return key === "" || Reflect.set(variables, key, text);
  };
  return new Proxy(
    { ...initial },
    {
      set,
      defineProperty(variables, name, descriptor) {
        const { configurable, writable, enumerable } = descriptor;
        const isPlain = configurable === true && writable === true && enumerable === true && "value" in descriptor;
        // Node refuses any other descriptor, and has the words for it.
        return isPlain ? set(variables, name, descriptor.value) : Reflect.defineProperty(realEnv, name, descriptor);
      },
    },
  );
}
