import type { Variables } from "./region.ts";

export type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Returns the arguments for the real function, with the program's region in place of the defaults. */
export type Complete = (args: unknown[], variables: Variables) => unknown[];

/** The functions that recognise the calls of programs now, the latest first. */
const finders: (() => Variables | undefined)[] = [];

/** Each function always gets the same replacement, because a module may keep one and compare or call it later. */
const proxies = new WeakMap<Method, Method>();

function findVariables(): Variables | undefined {
  for (const find of finders) {
    const variables = find();
    if (variables !== undefined) return variables;
  }
  return undefined;
}

/** Replaces functions of JavaScript for the calls of programs. Functions that this version of Node lacks are skipped. */
export class Replacements {
  private readonly undos: (() => unknown)[] = [];

  /** @param find returns the variables of the program that is calling, and undefined for other code */
  constructor(find: () => Variables | undefined) {
    finders.unshift(find);
    this.undos.push(() => finders.splice(finders.indexOf(find), 1));
  }

  /** Lets programs call `fixed` in place of a method. */
  replace(owner: object, name: string, fixed: (self: unknown, args: unknown[], variables: Variables) => unknown): void {
    this.wrap(owner, name, {
      apply(real, self, args: unknown[]) {
        const variables = findVariables();
        return variables === undefined ? Reflect.apply(real, self, args) : fixed(self, args, variables);
      },
    });
  }

  /** Changes the arguments that programs pass to a function or a class. */
  complete(owner: object, name: string, complete: Complete): void {
    const completed = (args: unknown[]): unknown[] => {
      const variables = findVariables();
      return variables === undefined ? args : complete(args, variables);
    };
    this.wrap(owner, name, {
      apply: (real, self, args: unknown[]) => Reflect.apply(real, self, completed(args)),
      construct: (real, args: unknown[], created) =>
        Reflect.construct(real, completed(args), created.prototype === real.prototype ? real : created) as object,
    });
  }

  undo(): void {
    for (const undo of this.undos.splice(0).reverse()) undo();
  }

  private wrap(owner: object, name: string, handler: ProxyHandler<Method>): void {
    const real = Reflect.get(owner, name) as Method | undefined;
    if (real === undefined) return;
    const replacement = proxies.get(real) ?? new Proxy(real, handler);
    proxies.set(real, replacement);
    const put = (object: object, key: string): void => {
      Reflect.set(object, key, replacement);
      // A replacement stays if other code has put its own on top of it. It then passes all calls through.
      this.undos.push(() => Reflect.get(object, key) === replacement && Reflect.set(object, key, real));
    };
    put(owner, name);
    const prototype = real.prototype as { readonly constructor: unknown } | undefined;
    if (prototype?.constructor === real) put(prototype, "constructor");
  }
}
