/** Reads the present value of an export. Two names mean the same variable if they have the same getter. */
export type Getter = () => unknown;

/** What a name resolves to that two `export *` provide differently. */
export const AMBIGUOUS = "ambiguous";

/** A module of any format, as an `import` sees it. */
export abstract class Importable {
  readonly file: string;
  private knownNamespace: object | undefined;

  constructor(file: string) {
    this.file = file;
  }

  readonly namespace: () => object = () => (this.knownNamespace ??= this.createNamespace());

  /** The exported names. */
  abstract names(seen: Set<Importable>): Iterable<string>;

  /** @param seen the names that are being looked up in each module, since exports can be passed on in a cycle */
  abstract resolveExport(name: string, seen: Map<Importable, Set<string>>): Getter | typeof AMBIGUOUS | undefined;

  /** @param added further values by name */
  createNamespace(added: Readonly<Record<string, unknown>> = {}): object {
    const namespace = Object.create(null, { [Symbol.toStringTag]: { value: "Module" } }) as object;
    for (const name of [...new Set([...this.names(new Set()), ...Object.keys(added)])].sort()) {
      const get = Object.hasOwn(added, name) ? () => added[name] : this.resolveExport(name, new Map());
      if (typeof get === "function") Object.defineProperty(namespace, name, { get, enumerable: true });
    }
    return Object.preventExtensions(namespace);
  }
}
