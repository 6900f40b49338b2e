export type AnyMethod = (this: unknown, ...args: unknown[]) => unknown;

type HandleCall = (original: AnyMethod, self: unknown, args: unknown[]) => unknown;

/** A class, because V8 keeps the getter of an object literal alive for long, and with it the run that it refers to. */
class CallHandler {
  private readonly handle: HandleCall;
  private readonly isActive: () => boolean;

  constructor(handle: HandleCall, isActive: () => boolean) {
    this.handle = handle;
    this.isActive = isActive;
  }

  get apply(): HandleCall {
    return this.isActive() ? this.handle : Reflect.apply;
  }
}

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
  handle: HandleCall,
  isActive: () => boolean = () => true,
): () => void {
  const original: unknown = Reflect.get(object, name);
  if (typeof original !== "function") return () => undefined;
  const replacement = new Proxy(original as AnyMethod, new CallHandler(handle, isActive));
  Reflect.set(object, name, replacement);
  return () => {
    if (Reflect.get(object, name) === replacement) Reflect.set(object, name, original);
  };
}
