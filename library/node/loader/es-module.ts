import type { Imported, ModuleShape } from "./es-transform.ts";

type Receiver = (value: unknown) => void;

/** A module of any format, as an `import` sees it. */
export interface Importable {
  readonly namespace: object;
  /** The exported names that are known by now. */
  names(seen: Set<Importable>): string[];
  /**
   * Passes on an export as soon as it has a value, and whenever that changes. @returns false if there is no such export
   */
  watch(name: string, receive: Receiver, seen: Set<Importable>): boolean;
  /** Connects it and all that it imports, without running anything. */
  link(): void;
  /** Runs it after all that it imports, once. @returns a promise if any of them waits at its top level */
  evaluate(): Promise<void> | undefined;
}

/** What the code of es-transform.ts calls. */
export interface ModuleHelper {
  readonly meta: object;
  import(specifier: unknown): Promise<object>;
  bind(getters: readonly [string, () => unknown][], setters: readonly [string, Receiver][]): void;
  declared(...variables: string[]): void;
  assigned<T>(value: T, ...variables: string[]): T;
}

export interface ModuleParts extends Pick<ModuleHelper, "meta" | "import"> {
  readonly file: string;
  readonly shape: ModuleShape;
  readonly body: (helper: ModuleHelper) => unknown;
  /** Returns the module that a specifier means, always the same one. */
  find(specifier: string): Importable;
}

function emptyNamespace(): Record<string, unknown> {
  return Object.create(null, { [Symbol.toStringTag]: { value: "Module" } }) as Record<string, unknown>;
}

/** An ES module in one process, with live bindings, cycles and top-level await. */
export class EsModule implements Importable {
  private readonly parts: ModuleParts;
  private readonly steps: Generator | AsyncGenerator;
  private getters = new Map<string, () => unknown>();
  private setters = new Map<string, Receiver>();
  /** By variable. */
  private readonly receivers = new Map<string, Receiver[]>();
  /** The exported variables that can be read by now. */
  private readonly initialised: Set<string>;
  private knownNamespace: Record<string, unknown> | undefined;
  private isLinked = false;
  private outcome: { readonly pending?: Promise<void> | undefined } | { readonly error: unknown } | undefined;

  constructor(parts: ModuleParts) {
    this.parts = parts;
    this.initialised = new Set(parts.shape.hoisted);
    this.steps = parts.body({
      meta: parts.meta,
      import: (specifier) => parts.import(specifier),
      bind: (getters, setters) => {
        this.getters = new Map(getters);
        this.setters = new Map(setters);
      },
      declared: (...variables) => this.declared(variables),
      assigned: (value, ...variables) => {
        for (const variable of variables) if (this.initialised.has(variable)) this.publish(variable);
        return value;
      },
    }) as Generator | AsyncGenerator;
    void this.steps.next();
  }

  get namespace(): object {
    if (this.knownNamespace === undefined) this.fill((this.knownNamespace = emptyNamespace()));
    return this.knownNamespace;
  }

  names(seen: Set<Importable>): string[] {
    if (seen.has(this)) return [];
    seen.add(this);
    const passedOn = this.stars().flatMap((star) => star.names(seen).filter((name) => name !== "default"));
    return [...this.parts.shape.exports.keys(), ...passedOn];
  }

  watch(name: string, receive: Receiver, seen: Set<Importable>): boolean {
    const origin = this.parts.shape.exports.get(name);
    if (typeof origin === "object") return this.watchImported(origin, receive);
    if (origin !== undefined) {
      const receivers = this.receivers.get(origin) ?? [];
      this.receivers.set(origin, receivers);
      receivers.push(receive);
      if (this.initialised.has(origin)) receive(this.getters.get(origin)?.());
      return true;
    }
    if (name === "default" || seen.has(this)) return false;
    seen.add(this);
    // Ask all: CommonJS knows its names only after it has run.
    return this.stars().filter((star) => star.watch(name, receive, seen)).length > 0;
  }

  link(): void {
    if (this.isLinked) return;
    const { shape, file } = this.parts;
    const dependencies = this.dependencies();
    this.isLinked = true;
    for (const [variable, imported] of shape.imports) {
      if (this.watchImported(imported, this.setters.get(variable) as Receiver)) continue;
      const error = new SyntaxError(
        `${file}: '${imported.specifier}' does not provide an export named '${imported.name}'`,
      );
      this.outcome = { error };
      throw error;
    }
    for (const dependency of dependencies) dependency.link();
  }

  evaluate(): Promise<void> | undefined {
    if (this.outcome === undefined) {
      // In a cycle, the module that comes back here does not wait.
      this.outcome = {};
      try {
        const waits = this.dependencies().flatMap((dependency) => dependency.evaluate() ?? []);
        this.outcome = { pending: waits.length === 0 ? this.run() : Promise.all(waits).then(() => this.run()) };
      } catch (error) {
        this.outcome = { error };
      }
    }
    if ("error" in this.outcome) throw this.outcome.error;
    return this.outcome.pending;
  }

  private run(): Promise<void> | undefined {
    if (this.knownNamespace !== undefined) this.fill(this.knownNamespace);
    const step = this.steps.next();
    // Also reaches a `var` inside a block.
    const ended = (): undefined => void this.declared([...this.getters.keys()]);
    return step instanceof Promise ? step.then(ended) : ended();
  }

  private dependencies(): Importable[] {
    return [...this.parts.shape.specifiers].map((specifier) => this.parts.find(specifier));
  }

  private stars(): Importable[] {
    return this.parts.shape.stars.map((specifier) => this.parts.find(specifier));
  }

  private watchImported({ specifier, name }: Imported, receive: Receiver): boolean {
    const other = this.parts.find(specifier);
    if (name !== "*") return other.watch(name, receive, new Set());
    receive(other.namespace);
    return true;
  }

  private fill(namespace: Record<string, unknown>): void {
    for (const name of this.names(new Set()).sort()) {
      if (name in namespace) continue;
      namespace[name] = undefined;
      this.watch(name, (value) => (namespace[name] = value), new Set());
    }
  }

  private declared(variables: readonly string[]): void {
    for (const variable of variables) {
      this.initialised.add(variable);
      this.publish(variable);
    }
  }

  private publish(variable: string): void {
    for (const receive of this.receivers.get(variable) ?? []) receive(this.getters.get(variable)?.());
  }
}

/**
 * CommonJS, JSON or a module of Node, as an `import` sees it: the default export is the whole, and each property is an
 * export.
 */
export class ForeignModule implements Importable {
  readonly namespace = emptyNamespace();
  private readonly load: () => unknown;
  private waiting: [name: string, receive: Receiver][] | undefined = [];

  constructor(load: () => unknown) {
    this.load = load;
  }

  names(): string[] {
    return Object.keys(this.namespace);
  }

  watch(name: string, receive: Receiver): boolean {
    if (this.waiting !== undefined) {
      this.waiting.push([name, receive]);
      return true;
    }
    const whole = Object(this.namespace["default"]) as Record<string, unknown>;
    if (name === "default") receive(this.namespace[name]);
    else if (name in whole) receive(whole[name]);
    return true;
  }

  link(): void {}

  evaluate(): undefined {
    const { waiting, namespace } = this;
    if (waiting === undefined) return;
    const whole = this.load();
    const properties = Object(whole) as Record<string, unknown>;
    namespace["default"] = whole;
    // Getters, because some properties of Node's modules load more or print warnings.
    for (const name of Object.keys(properties)) {
      if (!(name in namespace))
        Object.defineProperty(namespace, name, { get: () => properties[name], enumerable: true });
    }
    this.waiting = undefined;
    for (const [name, receive] of waiting) this.watch(name, receive);
  }
}
