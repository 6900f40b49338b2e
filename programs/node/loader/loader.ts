import { createRequire, isBuiltin } from "node:module";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { nodeError } from "../../crash/disk/system-error.ts";
import { outside } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { shownPath } from "../process/refusal.ts";
import { MissingAddons } from "./addons.ts";
import { exportsOfCommonJs } from "./common-exports.ts";
import { compiled, UNDICI, type Compiled, type Module } from "./compile.ts";
import { EsModule, type AnyModule } from "./es-module.ts";
import { oncePerFile } from "./file-cache.ts";
import { ForeignModule, WHOLE, type ForeignExports } from "./foreign-module.ts";
import { attributesIn, checkFormat, type Attributes } from "./import-rules.ts";
import { EXPORTS_WHOLE, HAS_META_MAIN } from "./node-features.ts";
import { exportsOfNodeModule, nodeModuleFor } from "./node-modules.ts";
import {
  DATA_URL,
  packageFolders,
  PATH,
  requireResolver,
  resolveModule,
  TYPESCRIPT,
  type ImportKind,
} from "./resolve.ts";
import { SimulatedModules } from "./simulated-modules.ts";
import { UnsupportedFileError } from "./toolkit.ts";

/** What CommonJS calls `module`. */
interface CommonModule {
  exports: unknown;
  loaded: boolean;
  readonly filename: string;
  readonly children: CommonModule[];
  readonly [other: string]: unknown;
}

/** The modules of one process. */
export class Loader {
  readonly addons: MissingAddons;
  private readonly node: NodeProcess;
  /** What programs know as `require.cache`. */
  private readonly cache = Object.create(null) as Record<string, CommonModule | undefined>;
  private readonly importables = new Map<string, AnyModule>();
  /** What `require()` gives for ES modules. */
  private readonly required = new Map<EsModule, unknown>();
  private readonly ofNode = new Map<string, unknown>();
  private readonly simulated = new SimulatedModules(() => this.node.node);
  private main: CommonModule | undefined;
  /** The specifier that the program's own code is requiring now. */
  private requiring: string | undefined;

  constructor(node: NodeProcess) {
    this.node = node;
    this.addons = new MissingAddons(node);
  }

  /** The exports of this process's own copy of `fetch`. */
  get undici(): Readonly<Record<string, unknown>> {
    return this.require(UNDICI, undefined) as Readonly<Record<string, unknown>>;
  }

  /** Runs the program. @returns a promise if it waits at its top level */
  runMain(): Promise<void> | undefined {
    const { file } = this.node.node.program;
    if (this.compiled(file).format === "module") return this.run(this.importable(file));
    this.require(file, undefined);
    return undefined;
  }

  /** Does what `import()` does in a file. */
  async import(specifier: unknown, from: string, options?: unknown): Promise<object> {
    // Find it first, while the line that asks for it is on the stack.
    const module = this.find(String(specifier), from, attributesIn(options));
    await new Promise<void>((resolve) => this.node.background(resolve));
    await this.run(module);
    return module.namespace();
  }

  /** Returns the `require` of a file. */
  requireFor(from: string, parent?: CommonModule): (specifier: string) => unknown {
    const find = (specifier: string): string => this.resolve(specifier, from, "require");
    const resolve = (specifier: string, options?: { paths?: string[] }): string =>
      options === undefined && !isBuiltin(specifier)
        ? find(specifier)
        : outside(() => createRequire(from).resolve(specifier, options));
    resolve.paths = (specifier: string): string[] | null => outside(() => createRequire(from).resolve.paths(specifier));
    const isOwn = !from.includes("/node_modules/");
    const require = (specifier: string): unknown => {
      const { requiring } = this;
      if (isOwn) this.requiring = specifier;
      try {
        return this.require(find(specifier), parent);
      } finally {
        this.requiring = requiring;
      }
    };
    return Object.assign(require, { resolve, cache: this.cache, main: this.main, extensions: { ".js": require } });
  }

  /** @param id "node:NAME" */
  nodeModule(id: string): unknown {
    if (!this.ofNode.has(id)) this.ofNode.set(id, nodeModuleFor(this.node, id));
    return this.ofNode.get(id);
  }

  /** Does what `syncBuiltinESMExports` of `node:module` does. */
  updateImportsOfNode(): void {
    for (const [id, module] of this.importables) if (id.startsWith("node:")) (module as ForeignModule).update();
  }

  /** TypeScript is written for a compiler or a bundler, which accept more than Node does. So does `sim.import`. */
  private isLenient(from: string): boolean {
    return TYPESCRIPT.test(from) || (this.node.node.isTest && from === this.node.node.program.file);
  }

  private resolve(specifier: string, from: string, request: ImportKind): string {
    const replacement = this.node.world.modules.get(specifier) ?? this.simulated.resolve(specifier, from);
    if (replacement !== false) return replacement ?? resolveModule(specifier, from, request, this.isLenient(from));
    throw nodeError(
      request === "import" ? "ERR_MODULE_NOT_FOUND" : "MODULE_NOT_FOUND",
      `Cannot find module '${specifier}'`,
    );
  }

  private compiled(file: string): Compiled {
    if (file.endsWith(".node")) throw this.addons.errorFor(file, this.requiring);
    return this.refusingUnsupported(file, () =>
      this.simulated.has(file) ? this.simulated.compile(file) : compiled(file),
    );
  }

  private refusingUnsupported<T>(file: string, load: () => T): T {
    try {
      return load();
    } catch (error) {
      if (error instanceof UnsupportedFileError)
        this.node.refuse(`loaded ${outside(() => shownPath(file))}`, error.message);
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
      paths: [...packageFolders(path)],
      require,
    };
    if (isMain) Reflect.set(this.node.process, "mainModule", (this.main = module));
    this.cache[file] = module;
    parent?.children.push(module);
    const addonsBefore = this.addons.asked.length;
    try {
      const { global, requireAlive } = this.node;
      const run = code.wrapper(global, global, requireAlive, (specifier: unknown, options: unknown) =>
        this.import(specifier, file, options),
      );
      run.call(module.exports, module.exports, this.requireFor(file, module), module, file, path);
      module.loaded = true;
    } catch (error) {
      Reflect.deleteProperty(this.cache, file);
      this.addons.blame(error, file, addonsBefore);
      throw error;
    }
    return module.exports;
  }

  private requireEsModule(file: string): unknown {
    const module = this.importable(file) as EsModule;
    if (this.required.has(module)) return this.required.get(module);
    this.refuseCycle(module, `require() ES Module ${file}`);
    module.link((imported, importer) => {
      if (!this.isLenient(importer.file)) this.refuseCycle(imported, `import ${imported.file} from ${importer.file}`);
    });
    if (module.mayWait) {
      throw nodeError("ERR_REQUIRE_ASYNC_MODULE", `require() cannot load ${file}, which has a top-level await`);
    }
    void module.evaluate();
    const namespace = module.namespace();
    // Compiled code recognises a default export by this mark.
    const needsMark = "default" in namespace && !("__esModule" in namespace);
    const marked = needsMark ? module.createNamespace({ __esModule: true }) : namespace;
    this.required.set(module, WHOLE in namespace ? namespace[WHOLE] : marked);
    return this.required.get(module);
  }

  /**
   * Node lets no cycle pass through `require()` of an ES module. TypeScript may be meant as CommonJS, which allows it.
   */
  private refuseCycle(module: AnyModule, userAction: string): void {
    const isRunning = module instanceof EsModule ? module.isRunning : this.cache[module.file]?.loaded === false;
    if (isRunning && !TYPESCRIPT.test(module.file)) {
      throw nodeError("ERR_REQUIRE_CYCLE_MODULE", `Cannot ${userAction} in a cycle.`);
    }
  }

  /** As in Node, imported modules run within a microtask, so that their promises go on before their ticks. */
  private async run(module: AnyModule): Promise<void> {
    if (module instanceof EsModule) module.link();
    await Promise.resolve();
    await (module.evaluate() as Promise<void> | undefined);
  }

  /** Returns the module that an import means. */
  private find(specifier: string, from: string, attributes: Attributes): AnyModule {
    this.refusingUnsupported(from, () => requireResolver(specifier, from));
    const file = this.resolve(specifier, from, "import");
    const isLenient = this.isLenient(from) || this.node.world.modules.has(specifier);
    if (!isLenient && !file.endsWith(".node") && !DATA_URL.test(file)) checkFormat(file, attributes);
    // Each query gives a module of its own.
    const query = PATH.test(specifier) ? (/[?#].*/.exec(specifier)?.[0] ?? "") : "";
    return this.importable(file, query, isLenient || TYPESCRIPT.test(file) || this.simulated.has(file));
  }

  private importable(file: string, query = "", isLenient = false): AnyModule {
    const code = file.startsWith("node:") ? undefined : this.compiled(file);
    const key = code?.format === "module" ? file + query : `${file}\0${isLenient}`;
    const module =
      this.importables.get(key) ??
      (code?.format === "module"
        ? this.createEsModule(file, query, code)
        : new ForeignModule(
            file,
            () => this.require(file, undefined),
            () => (isLenient ? undefined : exportsOf(file)),
            code?.isConverted === true,
          ));
    this.importables.set(key, module);
    return module;
  }

  private createEsModule(file: string, query: string, code: Module): EsModule {
    const { global, node, requireAlive } = this.node;
    const urlOf = (path: string): string => (/^(node|data):/.test(path) ? path : pathToFileURL(path).href);
    const meta = {
      url: urlOf(file) + query,
      filename: file,
      dirname: dirname(file),
      ...(HAS_META_MAIN && { main: file === node.program.file && query === "" }),
      resolve: (specifier: string) =>
        PATH.test(specifier) ? new URL(specifier, urlOf(file)).href : urlOf(this.resolve(specifier, file, "import")),
    };
    return new EsModule({
      file,
      meta,
      shape: code.shape,
      importsTypes: code.importsTypes === true,
      body: code.wrapper(global, global, requireAlive, this.requireFor(file), file, meta.dirname),
      import: (specifier, options) => this.import(specifier, file, options),
      find: (specifier, attributes) => this.find(specifier, file, attributes),
    });
  }
}

const exportsOf: (file: string) => ForeignExports = oncePerFile((file) => {
  if (file.endsWith(".json")) return new Set();
  if (file.startsWith("node:")) return exportsOfNodeModule(file);
  return new Set([...exportsOfCommonJs(file), ...(EXPORTS_WHOLE ? [WHOLE] : [])]);
});
