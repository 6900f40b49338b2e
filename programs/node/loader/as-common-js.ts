/** Runs TypeScript that is written with `import` and `export` as the CommonJS that tsc would make of it. */
import { Binding, type ModuleHelper } from "./es-module.ts";
import type { Imported, ModuleShape } from "./es-transform.ts";
import type { Getter } from "./importable.ts";

type Exports = Record<string, unknown>;

export interface CommonJsParts {
  readonly shape: ModuleShape;
  readonly body: (helper: ModuleHelper) => unknown;
  readonly exports: object;
  readonly require: (specifier: string) => unknown;
  /** Undefined if `import()` becomes a call of `require` too. */
  readonly import: ModuleHelper["import"] | undefined;
}

export function runAsCommonJs({ shape, body, exports, require, import: ownImport }: CommonJsParts): void {
  const loaded = new Map<string, Exports>();
  const read = ({ specifier, name }: Imported): unknown =>
    name === undefined ? loaded.get(specifier) : loaded.get(specifier)?.[name];
  const define = (name: string, get: Getter): void => {
    const set = (value: unknown): void => void Object.defineProperty(exports, name, { value, writable: true });
    Object.defineProperty(exports, name, { get, set, enumerable: true, configurable: true });
  };
  Object.defineProperty(exports, "__esModule", { value: true });
  const steps = body.call(exports, {
    import: ownImport ?? ((specifier) => Promise.resolve().then(() => namespaceOf(require(String(specifier))))),
    binding: (variable) => new Binding(() => read(shape.imports.get(variable) as Imported)),
    export(variables) {
      const getters = new Map(variables);
      for (const [name, origin] of shape.exports) {
        define(name, () => (typeof origin === "string" ? valueSoFar(getters.get(origin) as Getter) : read(origin)));
      }
    },
    reached(specifier) {
      const other = namespaceOf(require(specifier));
      loaded.set(specifier, other);
      for (const name of shape.stars.includes(specifier) ? Object.keys(other) : []) {
        if (name !== "default" && !Object.hasOwn(exports, name)) define(name, () => other[name]);
      }
    },
  }) as Generator;
  steps.next();
  steps.next();
}

/** In a cycle, CommonJS gives undefined for an export that has no value yet, whereas its variable would throw. */
function valueSoFar(get: Getter): unknown {
  try {
    return get();
  } catch {
    return undefined;
  }
}

/**
 * Makes a module that was written as CommonJS its own default export, as `esModuleInterop` does. A function stays
 * callable, because programs without that option call what `import * as` gives them.
 */
function namespaceOf(whole: unknown): Exports {
  const object = Object(whole) as Exports;
  if (object["__esModule"]) return object;
  if (typeof whole !== "function" && Object.isFrozen(object)) return { ...object, default: whole };
  return new Proxy(object, { get: (_, name): unknown => (name === "default" ? whole : Reflect.get(object, name)) });
}
