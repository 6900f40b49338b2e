import { createRequire } from "node:module";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { nodeError } from "../../../crash/library/disk/system-error.ts";
import { outside } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { shownPath } from "../process/refusal.ts";
import { compiled, UNDICI, type Compiled } from "./compile.ts";
import { EsModule, ForeignModule, type Importable } from "./es-module.ts";
import { nodeModuleFor } from "./node-modules.ts";
import { resolveModule, type Request } from "./resolve.ts";
import { MissingToolkitError } from "./toolkit.ts";

/** What CommonJS calls `module`. */
interface CommonModule {
  exports: unknown;
  loaded: boolean;
  readonly filename: string;
  readonly [other: string]: unknown;
}

/** The modules of one process. */
export class Loader {
  private readonly node: NodeProcess;
  /** What programs know as `require.cache`. */
  private readonly cache = Object.create(null) as Record<string, CommonModule | undefined>;
  private readonly importables = new Map<string, Importable>();
  private readonly ofNode = new Map<string, unknown>();
  private main: CommonModule | undefined;

  constructor(node: NodeProcess) {
    this.node = node;
  }

  /** The exports of this process's own copy of `fetch`. */
  get undici(): Readonly<Record<string, unknown>> {
    return this.require(UNDICI, undefined) as Readonly<Record<string, unknown>>;
  }

  /** Runs the program. @returns a promise if it waits at its top level */
  runMain(): Promise<void> | undefined {
    const main = this.importable(this.node.node.program.file);
    main.link();
    return main.evaluate();
  }

  /** Does what `import()` does in a file. */
  async import(specifier: unknown, from: string): Promise<object> {
    // Find it first, while the line that asks for it is on the stack.
    const module = this.importable(this.resolve(String(specifier), from, "import"));
    await new Promise<void>((resolve) => this.node.background(resolve));
    module.link();
    await module.evaluate();
    return module.namespace;
  }

  /** Returns the `require` of a file. */
  requireFor(from: string, parent?: CommonModule): (specifier: string) => unknown {
    const find = (specifier: string): string => this.resolve(specifier, from, "require");
    const resolve = (specifier: string, options?: { paths?: string[] }): string =>
      options === undefined ? find(specifier) : outside(() => createRequire(from).resolve(specifier, options));
    const require = (specifier: string): unknown => this.require(find(specifier), parent);
    return Object.assign(require, { resolve, cache: this.cache, main: this.main, extensions: { ".js": require } });
  }

  /** @param id "node:NAME" */
  nodeModule(id: string): unknown {
    if (!this.ofNode.has(id)) this.ofNode.set(id, nodeModuleFor(this.node, id));
    return this.ofNode.get(id);
  }

  private resolve(specifier: string, from: string, request: Request): string {
    const replacement = this.node.world.settings.modules.get(specifier);
    if (replacement !== false) return replacement ?? resolveModule(specifier, from, request);
    throw nodeError(
      request === "import" ? "ERR_MODULE_NOT_FOUND" : "MODULE_NOT_FOUND",
      `Cannot find module '${specifier}'`,
    );
  }

  private compiled(file: string): Compiled {
    const load = (): string => `loaded ${shownPath(file)}`;
    if (file.endsWith(".node")) {
      this.node.refuse(load(), "a native addon, which is not simulated; the option modules can replace its package");
    }
    try {
      return compiled(file);
    } catch (error) {
      if (error instanceof MissingToolkitError) this.node.refuse(load(), error.message);
      throw error;
    }
  }

  private require(file: string, parent: CommonModule | undefined): unknown {
    const known = this.cache[file];
    if (known !== undefined) return known.exports;
    if (file.startsWith("node:") && file !== UNDICI) return this.nodeModule(file);
    const code = this.compiled(file);
    if (code.format === "module") return this.requireEsModule(file);
    const isMain = file === this.node.node.program.file;
    const path = dirname(file);
    const id = isMain ? "." : file;
    const require = (specifier: string): unknown => this.requireFor(file, module)(specifier);
    const module: CommonModule = {
      id,
      path,
      filename: file,
      exports: {},
      loaded: false,
      parent: parent ?? null,
      children: [],
      paths: [],
      require,
    };
    if (isMain) this.main = module;
    this.cache[file] = module;
    try {
      const { global } = this.node;
      const run = code.wrapper(global, global, (specifier: unknown) => this.import(specifier, file));
      run.call(module.exports, module.exports, this.requireFor(file, module), module, file, path);
      module.loaded = true;
    } finally {
      if (!module.loaded) Reflect.deleteProperty(this.cache, file);
    }
    return module.exports;
  }

  private requireEsModule(file: string): unknown {
    const module = this.importable(file);
    module.link();
    if (module.evaluate() !== undefined) {
      throw nodeError("ERR_REQUIRE_ASYNC_MODULE", `require() cannot load ${file}, which has a top-level await`);
    }
    const { namespace } = module;
    if ("module.exports" in namespace) return namespace["module.exports"];
    // Compiled code recognises a default export by this mark.
    if ("default" in namespace) Reflect.defineProperty(namespace, "__esModule", { value: true });
    return namespace;
  }

  private importable(file: string): Importable {
    const module = this.importables.get(file) ?? this.createImportable(file);
    this.importables.set(file, module);
    return module;
  }

  private createImportable(file: string): Importable {
    const code = file.startsWith("node:") ? undefined : this.compiled(file);
    if (code?.format !== "module") return new ForeignModule(() => this.require(file, undefined));
    const { global, node } = this.node;
    const find = (specifier: string): string => this.resolve(specifier, file, "import");
    const urlOf = (path: string): string => (path.startsWith("node:") ? path : pathToFileURL(path).href);
    const meta = {
      url: urlOf(file),
      filename: file,
      dirname: dirname(file),
      main: file === node.program.file,
      resolve: (specifier: string) =>
        specifier.startsWith(".") ? new URL(specifier, urlOf(file)).href : urlOf(find(specifier)),
    };
    return new EsModule({
      file,
      meta,
      shape: code.shape,
      body: code.wrapper(global, global, this.requireFor(file), file, meta.dirname),
      import: (specifier) => this.import(specifier, file),
      find: (specifier) => this.importable(find(specifier)),
    });
  }
}
