import { Importable, type Getter } from "./importable.ts";

/** The names that can be imported from a module, apart from "default". */
export interface ForeignExports {
  /** Undefined allows any, as TypeScript does. */
  readonly names: ReadonlySet<string> | undefined;
  /** Otherwise, the namespace has only those that the module turns out to have. */
  readonly isExact: boolean;
}

/** Since Node 23, this name gives the whole of CommonJS too. */
export const WHOLE = "module.exports";

/** CommonJS, JSON or a module of Node, as an `import` sees it: the default export is the whole. */
export class ForeignModule extends Importable {
  private readonly load: () => unknown;
  private readonly findExports: () => ForeignExports;
  private readonly getters = new Map<string, Getter>();
  /** Its properties when it had run. Later changes do not reach those who import it. */
  private properties: PropertyDescriptorMap = {};
  private outcome: { readonly whole?: unknown } | { readonly error: unknown } | undefined;

  /** @param findExports is called only if more than the default export is needed, since it reads the source */
  constructor(load: () => unknown, findExports: () => ForeignExports) {
    super();
    this.load = load;
    this.findExports = findExports;
  }

  names(): string[] {
    const { names, isExact } = this.findExports();
    const present = Object.keys(this.properties).filter(
      (name) => names?.has(name) ?? this.properties[name]?.enumerable,
    );
    return ["default", ...(isExact ? (names ?? []) : names?.has(WHOLE) === true ? [...present, WHOLE] : present)];
  }

  resolveExport(name: string): Getter | undefined {
    if (name !== "default" && this.findExports().names?.has(name) === false) return undefined;
    const getter = this.getters.get(name) ?? (() => this.read(name));
    this.getters.set(name, getter);
    return getter;
  }

  /** Whether it is certain, before it has run, which names it has. */
  get isExact(): boolean {
    return this.findExports().isExact;
  }

  evaluate(): void {
    if (this.outcome === undefined) {
      this.outcome = {};
      try {
        this.outcome = { whole: this.load() };
        this.update();
      } catch (error) {
        this.outcome = { error };
      }
    }
    if ("error" in this.outcome) throw this.outcome.error;
  }

  /** Lets those who import it see its present properties. */
  update(): void {
    this.properties = Object.getOwnPropertyDescriptors(Object(this.whole));
  }

  private get whole(): unknown {
    return this.outcome !== undefined && "whole" in this.outcome ? this.outcome.whole : undefined;
  }

  private read(name: string): unknown {
    if (name === "default" || name === WHOLE) return this.whole;
    const property = this.properties[name];
    // Getters are called only now, because some in Node's modules load more or print warnings.
    return property !== undefined && "value" in property
      ? property.value
      : Reflect.get(Object(this.whole) as object, name);
  }
}
