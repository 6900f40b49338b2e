export type AnyMethod = (this: unknown, ...args: unknown[]) => unknown;

/**
 * Sends the calls of a method to `handle`, if the object has that method. The method keeps its name and its fields.
 *
 * @param isActive while it returns false, calls reach the method without a further frame on their stack. Crash tests
 *   would take such a frame for the user's call.
 * @returns the function that undoes this
 */
export function replaceMethod(
  object: object,
  name: string,
  handle: (original: AnyMethod, self: unknown, args: unknown[]) => unknown,
  isActive: () => boolean = () => true,
): () => void {
  const original: unknown = Reflect.get(object, name);
  if (typeof original !== "function") return () => undefined;
  const replacement = new Proxy(original, {
    get apply() {
      return isActive() ? handle : Reflect.apply;
    },
  });
  Reflect.set(object, name, replacement);
  return () => {
    if (Reflect.get(object, name) === replacement) Reflect.set(object, name, original);
  };
}
