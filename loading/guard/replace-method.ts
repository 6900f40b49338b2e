export type AnyMethod = (this: unknown, ...args: unknown[]) => unknown;

/**
 * Sends the calls of a method to `handle`, if the object has that method. The method keeps its name and its fields.
 *
 * @returns the function that undoes this
 */
export function replaceMethod(
  object: object,
  name: string,
  handle: (original: AnyMethod, self: unknown, args: unknown[]) => unknown,
): () => void {
  const original: unknown = Reflect.get(object, name);
  if (typeof original !== "function") return () => undefined;
  const replacement = new Proxy(original as AnyMethod, { apply: handle });
  Reflect.set(object, name, replacement);
  return () => {
    if (Reflect.get(object, name) === replacement) Reflect.set(object, name, original);
  };
}
