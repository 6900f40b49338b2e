import { Importable, type Getter } from "./importable.ts";

/** The names that can be imported from a module, apart from "default". Undefined allows any, as TypeScript does. */
export type ForeignExports = ReadonlySet<string> | undefined;

/** Since Node 23, importing this name from a CommonJS module gives its `module.exports`. */
export const WHOLE = "module.exports";

/** CommonJS, JSON or a module of Node, as an `import` sees it: the default export is `module.exports`. */
export class ForeignModule extends Importable {
  private readonly load: () => unknown;
  private readonly findExports: () => ForeignExports;
  private readonly hasDefault: boolean;
  private readonly getters = new Map<string, Getter>();
  /** Its properties when it had run. Later changes do not reach those who import it. */
  private properties: PropertyDescriptorMap = {};
  private outcome: { readonly whole?: unknown } | { readonly error: unknown } | undefined;

  /**
   * @param findExports is called only if more than the default export is needed, since it reads the source
   * @param hasDefault whether it was written with `export`, so that its default export is a property like any other
   */
  constructor(file: string, load: () => unknown, findExports: () => ForeignExports, hasDefault: boolean) {
    super(file);
    this.load = load;
    this.findExports = findExports;
    this.hasDefault = hasDefault;
  }

  names(): string[] {
    const names =
      this.findExports() ?? Object.keys(this.properties).filter((name) => this.properties[name]?.enumerable);
    return [...(this.hasDefault ? [] : ["default"]), ...names];
  }

  resolveExport(name: string): Getter | undefined {
    if (name !== "default" && this.findExports()?.has(name) === false) return undefined;
    const getter = this.getters.get(name) ?? (() => this.read(name));
    this.getters.set(name, getter);
    return getter;
  }

  /** Whether it is certain, before it has run, which names it has. */
  get isExact(): boolean {
    return this.findExports() !== undefined;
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
    if ((name === "default" && !this.hasDefault) || name === WHOLE) return this.whole;
    const property = this.properties[name];
    // Getters are called only now, because some in Node's modules load more or print warnings.
    return property !== undefined && "value" in property
      ? property.value
      : Reflect.get(Object(this.whole) as object, name);
  }
}
