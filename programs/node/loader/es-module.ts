import type { Imported, ModuleShape } from "./es-transform.ts";
import { ForeignModule } from "./foreign-module.ts";
import type { Attributes } from "./import-rules.ts";
import { AMBIGUOUS, Importable, type Getter } from "./importable.ts";
import { TYPESCRIPT } from "./resolve.ts";

export type AnyModule = EsModule | ForeignModule;

/** Connects an imported name with the variable that another module exports. */
export class Binding {
  read: Getter;

  constructor(read: Getter = () => undefined) {
    this.read = read;
  }

  get value(): unknown {
    return this.read();
  }

  set value(_: unknown) {
    throw new TypeError("Assignment to constant variable.");
  }
}

/** What the code of es-transform.ts calls. */
export interface ModuleHelper {
  /** With `new`, it returns `import.meta`. */
  readonly Meta?: () => object;
  readonly import: (specifier: unknown, options?: unknown) => Promise<object>;
  binding(variable: string): Binding;
  export(getters: readonly [variable: string, get: Getter][]): void;
  /** Called at the line of each statement that names another module. */
  reached?(specifier: string): void;
}

export interface ModuleParts extends Pick<ModuleHelper, "import"> {
  readonly file: string;
  readonly meta: object;
  readonly shape: ModuleShape;
  /** Whether an imported name that no module exports is a type of TypeScript. */
  readonly importsTypes: boolean;
  readonly body: (helper: ModuleHelper) => unknown;
  /** Returns the module that a specifier means. */
  find(specifier: string, attributes: Attributes): AnyModule;
}

/** The modules that a walk through the imports has entered, and whose cycle it has not left yet. */
interface Walk {
  readonly stack: EsModule[];
  entered: number;
}

/** Getters for names that `export *` takes from a CommonJS module whose exports are unknown until it has run. */
const uncertain = new WeakSet<Getter>();

/** Orders the modules that wait. Only the order within one process matters. */
let waited = 0;

/** An ES module in one process. It is linked and evaluated as ECMA-262 says in "Cyclic Module Records". */
export class EsModule extends Importable {
  private readonly parts: ModuleParts;
  private readonly steps: Generator | AsyncGenerator;
  private readonly bindings = new Map<string, Binding>();
  /** By variable. */
  private getters = new Map<string, Getter>();
  /** By specifier. */
  private readonly dependencies = new Map<string, AnyModule>();
  private isLinked = false;
  /** Its position in the walk that is in it, and the earliest position that it leads back to. */
  private visit: { readonly walk: Walk; readonly index: number; earliest: number } | undefined;
  /** The module through which its cycle was entered, once the walk has left that. */
  private cycleRoot: EsModule | undefined;
  /** Set while it waits for its own top-level await or for that of others. */
  private waiting: { readonly order: number; dependencies: number } | undefined;
  private readonly dependents: EsModule[] = [];
  private readonly whenEnded: (() => void)[] = [];
  private failure: { readonly error: unknown } | undefined;

  constructor(parts: ModuleParts) {
    super(parts.file);
    this.parts = parts;
    this.steps = parts.body.call(undefined, {
      Meta: function () {
        return parts.meta;
      },
      import: parts.import,
      binding: (variable) => this.bindings.set(variable, new Binding()).get(variable) as Binding,
      export: (getters) => void (this.getters = new Map(getters)),
    }) as Generator | AsyncGenerator;
    void this.steps.next();
  }

  names(seen: Set<Importable>): string[] {
    if (seen.has(this)) return [];
    seen.add(this);
    const passedOn = this.stars().flatMap((star) => star.names(seen).filter((name) => name !== "default"));
    return [...this.parts.shape.exports.keys(), ...passedOn];
  }

  resolveExport(name: string, seen: Map<Importable, Set<string>>): Getter | typeof AMBIGUOUS | undefined {
    const origin = this.parts.shape.exports.get(name);
    if (typeof origin === "string") return this.getters.get(origin);
    const asked = seen.get(this) ?? new Set();
    if (asked.has(name)) return undefined;
    seen.set(this, asked.add(name));
    if (origin !== undefined) return this.resolveImport(origin, seen);
    if (name === "default") return undefined;
    const certain = new Set<Getter | typeof AMBIGUOUS>();
    const possible: Getter[] = [];
    for (const star of this.stars()) {
      const found = star.resolveExport(name, seen);
      if (found === undefined) continue;
      if (found !== AMBIGUOUS && (uncertain.has(found) || (star instanceof ForeignModule && !star.isExact)))
        possible.push(found);
      else certain.add(found);
    }
    if (certain.size > 0 || possible.length === 0) return certain.size > 1 ? AMBIGUOUS : [...certain][0];
    const first: Getter = () => possible.map((get) => get()).find((value) => value !== undefined);
    uncertain.add(first);
    return first;
  }

  /** Whether it, or another module of its cycle, is on the stack. */
  get isRunning(): boolean {
    return this.visit !== undefined;
  }

  /** Connects it and all that it imports, without running anything. @param check may throw for each import */
  link(check?: (imported: AnyModule, importer: EsModule) => void): void {
    const graph = new Set<EsModule>(this.isLinked ? [] : [this]);
    for (const module of graph) {
      for (const [specifier, attributes] of module.parts.shape.requests) {
        const dependency = module.parts.find(specifier, attributes);
        check?.(dependency, module);
        module.dependencies.set(specifier, dependency);
        if (dependency instanceof EsModule && !dependency.isLinked) graph.add(dependency);
      }
    }
    for (const module of graph) module.connectImports();
    for (const module of graph) module.isLinked = true;
  }

  /** Whether it, or anything that it imports, has an `await` at its top level. */
  get mayWait(): boolean {
    const graph = new Set<EsModule>([this]);
    for (const { dependencies } of graph) {
      for (const each of dependencies.values()) if (each instanceof EsModule) graph.add(each);
    }
    return [...graph].some(({ parts }) => parts.shape.isAsync);
  }

  /**
   * Runs it after all that it imports, once. If it may wait, a microtask must have passed since {@link link}: only then
   * does an asynchronous generator go on at once.
   *
   * @returns a promise if it has not ended yet
   */
  evaluate(): Promise<void> | undefined {
    const walk: Walk = { stack: [], entered: 0 };
    try {
      this.enter(walk);
    } catch (error) {
      for (const module of walk.stack) Object.assign(module, { failure: { error }, visit: undefined });
      throw error;
    }
    const root = this.cycleRoot ?? this;
    root.throwIfFailed();
    if (root.waiting === undefined) return undefined;
    return new Promise<void>((resolve) => root.whenEnded.push(resolve)).then(() => root.throwIfFailed());
  }

  private connectImports(): void {
    const { shape, file, importsTypes } = this.parts;
    const getterOf = (imported: Imported): Getter => {
      const found = this.resolveImport(imported, new Map());
      if (typeof found === "function") return found;
      if (found === undefined && importsTypes) return () => undefined;
      const problem =
        found === AMBIGUOUS ? "contains conflicting star exports for name" : "does not provide an export named";
      throw new SyntaxError(`The requested module '${imported.specifier}' ${problem} '${imported.name}' (${file})`);
    };
    for (const [variable, imported] of shape.imports)
      (this.bindings.get(variable) as Binding).read = getterOf(imported);
    // TypeScript may pass on a type, of which nothing is left.
    if (TYPESCRIPT.test(file)) return;
    for (const origin of shape.exports.values()) if (typeof origin === "object") getterOf(origin);
  }

  private resolveImport(
    { specifier, name }: Imported,
    seen: Map<Importable, Set<string>>,
  ): ReturnType<Importable["resolveExport"]> {
    const other = this.dependencies.get(specifier) as AnyModule;
    return name === undefined ? other.namespace : other.resolveExport(name, seen);
  }

  private stars(): AnyModule[] {
    return this.parts.shape.stars.map((specifier) => this.dependencies.get(specifier) as AnyModule);
  }

  private throwIfFailed(): void {
    if (this.failure !== undefined) throw this.failure.error;
  }

  private enter(walk: Walk): void {
    this.throwIfFailed();
    if (this.visit !== undefined || this.cycleRoot !== undefined) return;
    const visit = (this.visit = { walk, index: walk.entered, earliest: walk.entered++ });
    walk.stack.push(this);
    let dependencies = 0;
    for (const dependency of this.dependencies.values()) {
      if (dependency instanceof ForeignModule) {
        dependency.evaluate();
        continue;
      }
      dependency.enter(walk);
      if (dependency.visit?.walk === walk) visit.earliest = Math.min(visit.earliest, dependency.visit.earliest);
      const awaited = dependency.cycleRoot ?? dependency;
      awaited.throwIfFailed();
      if (awaited.waiting === undefined) continue;
      dependencies++;
      awaited.dependents.push(this);
    }
    if (dependencies > 0 || this.parts.shape.isAsync) this.waiting = { order: waited++, dependencies };
    if (dependencies === 0) this.run();
    if (visit.earliest < visit.index) return;
    for (const member of walk.stack.splice(walk.stack.lastIndexOf(this))) {
      member.visit = undefined;
      member.cycleRoot = this;
    }
  }

  private run(): void {
    const step = this.steps.next();
    if (step instanceof Promise)
      step.then(
        () => this.goOn(),
        (error: unknown) => this.fail(error),
      );
  }

  /** Runs the modules that have waited only for this one, in the order in which they began to wait. */
  private goOn(): void {
    this.end();
    for (const module of this.release().sort((a, b) => (a.waiting?.order ?? 0) - (b.waiting?.order ?? 0))) {
      if (module.failure !== undefined) continue;
      try {
        module.run();
        if (!module.parts.shape.isAsync) module.end();
      } catch (error) {
        module.fail(error);
      }
    }
  }

  private release(): EsModule[] {
    return this.dependents.flatMap((module) => {
      if (module.waiting === undefined || module.cycleRoot?.failure !== undefined) return [];
      if (--module.waiting.dependencies > 0) return [];
      return module.parts.shape.isAsync ? [module] : [module, ...module.release()];
    });
  }

  private fail(error: unknown): void {
    if (this.failure !== undefined) return;
    this.failure = { error };
    this.end();
    for (const module of this.dependents) module.fail(error);
  }

  private end(): void {
    this.waiting = undefined;
    for (const resolve of this.whenEnded.splice(0)) resolve();
  }
}
