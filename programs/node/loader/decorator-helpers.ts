/** What TypeScript with decorators calls when it runs. */

/** The name under which rolldown expects {@link TYPESCRIPT_HELPERS}. */
export const HELPERS = "babelHelpers";

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** What decorators.ts says about a member of a class. */
interface Declared {
  readonly kind: "method" | "getter" | "setter" | "field" | "accessor";
  readonly static: boolean;
  readonly private: boolean;
  /** Only code inside the class can reach a private member. */
  readonly access?: object;
}

interface Member extends Declared {
  readonly decorators: readonly AnyFunction[];
  readonly name: string | symbol;
  /** The property that has its functions. For a private member, it exists only until they are decorated. */
  readonly key: string | symbol;
  functions: { value?: unknown; get?: unknown; set?: unknown };
  /** `initializers` transform the initial value of a field or accessor. `added` come from `addInitializer`. */
  readonly initializers: AnyFunction[];
  readonly added: AnyFunction[];
}

const FUNCTION_OF = { method: "value", getter: "get", setter: "set" } as const;

/** The key of the methods that exist only so that their computed keys call `declare`. */
const PLACEHOLDER = Symbol("placeholder");

/** The standard decorators of one class, as the proposal of TC39 and tsc apply them. */
class DecoratedClass {
  readonly members: Member[] = [];
  /** The class as it is written, and what its decorators have made of it. */
  written: object = {};
  result: unknown;
  private readonly name: string;
  private readonly decorators: readonly AnyFunction[];
  private readonly added: Record<"class" | "static" | "instance", AnyFunction[]> = {
    class: [],
    static: [],
    instance: [],
  };

  constructor(name: string, decorators: readonly AnyFunction[]) {
    this.name = name;
    this.decorators = decorators;
  }

  declare(decorators: readonly AnyFunction[], declared: Declared, given: unknown): symbol {
    const name = typeof given === "symbol" ? given : String(given);
    const key = declared.private ? Symbol(String(name)) : name;
    this.members.push({ ...declared, decorators, name, key, functions: {}, initializers: [], added: [] });
    return PLACEHOLDER;
  }

  /** Calls all decorators, when the methods exist and no static field does. @returns the class that its name means */
  apply(written: AnyFunction): unknown {
    const { name, added } = this;
    this.written = this.result = Object.defineProperty(written, "name", { value: name });
    Reflect.deleteProperty(written, PLACEHOLDER);
    const symbol = Reflect.get(Symbol, "metadata") as symbol | undefined;
    const metadata: unknown = symbol && Object.create((Reflect.get(written, symbol) as object | undefined) ?? null);
    const rank = (member: Member): number => (member.kind === "field" ? 2 : 0) + (member.static ? 0 : 1);
    for (const member of this.members.toSorted((a, b) => rank(a) - rank(b))) {
      this.decorateMember(member, member.static ? written : (written.prototype as object), metadata);
    }
    for (const decorator of this.decorators.toReversed()) {
      const context = { kind: "class", name, metadata, addInitializer: adding(added.class) };
      this.result = optionalFunction(decorator(this.result, context)) ?? this.result;
    }
    if (symbol !== undefined && [this, ...this.members].some((each) => (each as Member).decorators.length > 0)) {
      const descriptor = { value: metadata, enumerable: true, configurable: true, writable: true };
      Object.defineProperty(this.result, symbol, descriptor);
    }
    this.runAdded("static", this.result);
    return this.result;
  }

  runAdded(to: "class" | "static" | "instance" | number, self: unknown): void {
    for (const run of typeof to === "number" ? (this.members[to] as Member).added : this.added[to]) run.call(self);
  }

  firstValue(index: number, self: unknown, value: unknown): unknown {
    return (this.members[index] as Member).initializers.reduce((soFar, change) => change.call(self, soFar), value);
  }

  private decorateMember(member: Member, owner: object, metadata: unknown): void {
    const { kind, name, key, initializers } = member;
    const functions = kind === "field" ? {} : { ...Object.getOwnPropertyDescriptor(owner, key) };
    member.functions = functions;
    const { has, get, set } = { ...accessTo(name), ...member.access };
    const access = { has, ...(kind !== "setter" && { get }), ...(kind !== "getter" && kind !== "method" && { set }) };
    const added = kind in FUNCTION_OF ? this.added[member.static ? "static" : "instance"] : member.added;
    const context = { kind, name, static: member.static, private: member.private, access, metadata };
    for (const decorator of member.decorators.toReversed()) {
      const call = (value: unknown): unknown => decorator(value, { ...context, addInitializer: adding(added) });
      let initializer: unknown;
      if (kind === "field") initializer = call(undefined);
      else if (kind === "accessor") {
        const result = call({ get: member.functions.get, set: member.functions.set });
        if (result === undefined) continue;
        if (typeof result !== "object" || result === null) throw new TypeError("Object expected");
        for (const part of ["get", "set"] as const) this.replace(member, part, Reflect.get(result, part));
        initializer = Reflect.get(result, "init");
      } else this.replace(member, FUNCTION_OF[kind], call(member.functions[FUNCTION_OF[kind]]));
      const change = optionalFunction(initializer);
      if (change !== undefined) initializers.unshift(change);
    }
    if (member.private) Reflect.deleteProperty(owner, key);
    else if (kind !== "field") Object.defineProperty(owner, key, functions);
  }

  private replace({ functions }: Member, part: keyof Member["functions"], returned: unknown): void {
    functions[part] = optionalFunction(returned) ?? functions[part];
  }
}

function accessTo(name: string | symbol): Record<"has" | "get" | "set", unknown> {
  type Target = Record<string | symbol, unknown>;
  return {
    has: (target: Target) => name in target,
    get: (target: Target) => target[name],
    set: (target: Target, value: unknown) => void (target[name] = value),
  };
}

function adding(list: AnyFunction[]): (initializer: unknown) => void {
  return (initializer) => void list.push(optionalFunction(initializer ?? null) as AnyFunction);
}

function optionalFunction(value: unknown): AnyFunction | undefined {
  if (value !== undefined && typeof value !== "function") throw new TypeError("Function expected");
  return value as AnyFunction | undefined;
}

/** The package reflect-metadata adds these to `Reflect`. */
const reflection = Reflect as { decorate?: AnyFunction; metadata?: AnyFunction };

export const TYPESCRIPT_HELPERS = {
  decorateClass(name: string, decorators: AnyFunction[], define: (state: DecoratedClass) => unknown): unknown {
    const state = new DecoratedClass(name, decorators);
    define(state);
    state.runAdded("class", state.result);
    return state.result;
  },

  /**
   * Applies experimental decorators to a class or, with a key, to a member.
   *
   * @param given null if the member is a property of the target, and undefined for a field
   */
  decorate(decorators: (AnyFunction | undefined)[], target: object, key?: string, given?: object | null): unknown {
    const isClass = key === undefined;
    const descriptor = given === null ? Object.getOwnPropertyDescriptor(target, key as string) : given;
    const result =
      reflection.decorate === undefined
        ? decorators.reduceRight<unknown>(
            (soFar, decorator) => (isClass ? decorator?.(soFar) : decorator?.(target, key, soFar)) ?? soFar,
            isClass ? target : descriptor,
          )
        : reflection.decorate(decorators, target, key, descriptor);
    if (!isClass && result) Object.defineProperty(target, key, result);
    return result;
  },
  decorateParam(index: number, decorator: AnyFunction): (target: object, key?: string) => void {
    return (target, key) => void decorator(target, key, index);
  },
  decorateMetadata(key: string, value: unknown): unknown {
    return reflection.metadata?.(key, value);
  },
};
