// @module-tag posix
/** TypeScript must print in a simulation what it prints in Node after tsc has compiled it. */
import { execFileSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { failureOf, folderWith, outputOf } from "./support/programs.ts";

type Files = Readonly<Record<string, string>>;

async function expectSameAsTsc(compilerOptions: object, files: Files): Promise<void> {
  const { default: ts } = await import("typescript");
  const { options } = ts.convertCompilerOptionsFromJson({ module: "commonjs", ...compilerOptions }, ".");
  const compiled = Object.entries(files).map(([name, text]): [string, string] =>
    name.endsWith(".ts") ? [name.replace(/ts$/, "js"), ts.transpile(text, options, name)] : [name, text],
  );
  const main = join(folderWith(Object.fromEntries(compiled)), "main.js");
  const real = execFileSync(process.execPath, [main], { encoding: "utf8" });
  const file = join(folderWith({ ...files, "tsconfig.json": JSON.stringify({ compilerOptions }) }), "main.ts");
  expect(await outputOf({ file })).toEqual(real.trimEnd().split("\n"));
}

const STANDARD = `
  const log = (label: string) => (console.log("evaluates", label), (value: any, context: any): any => {
    const { kind, name, access = {} } = context;
    console.log("decorates", label, kind, name, context.static, context.private, Object.keys(access).sort().join());
    context.addInitializer(function (this: any) { console.log("initializes", label, typeof this, access.has?.(this)); });
    const changed = (first: unknown) => label + ":" + first;
    if (kind === "field") return changed;
    if (kind === "accessor") return { init: changed, get() { return label + "!" + value.get.call(this); } };
    if (kind !== "class") return function (this: any, ...args: unknown[]) { return changed(value.apply(this, args)); };
  });
  const registry = { names: [] as string[], add(_: unknown, { name }: any) { this.names.push(name); } };
  const subclass = (base: any) => class extends base { static isReplaced = true; };
  class Base { inherited() { return "base"; } }

  @log("outer") @subclass
  export abstract class Orders<T> extends Base {
    @log("a") @log("b") private readonly field: string = "f";
    @log("c") static count = 1
    @log("d") optional?: number;
    @log("e") accessor size = 2;
    @log("f") static accessor limit = 3;
    accessor plain = this.given.length;
    abstract missing(): void;
    @log("g") ["com" + "puted"]<U>(this: Orders<T>) { return super.inherited(); }
    @log("h") get total() { return this.#secret() + this.#part + Orders.isReplaced; }
    @log("i") #secret() { return "s"; }
    @log("j") get #part() { return "p"; }
    @log("k") set total(value) { console.log("set", value); }
    @registry.add static async *"a b"() {}
    constructor(public given: string) { super(); console.log("constructs", this.field); }
  }
  const orders = new (Orders as any)("abc");
  orders.total = orders.size = 5;
  console.log(orders.field, Orders.count, Orders.limit, orders.optional, orders.size, orders.plain, orders.computed(), orders.total);
  const Anonymous = @log("l") class { @log("m") inner = new (@log("n") class Inner {})(); };
  console.log(registry.names, Anonymous.name, new Anonymous().inner, Reflect.ownKeys(Anonymous));
  export default @log("o") class { @log("p") static accessor #hidden = 4; static { console.log(this.#hidden); } }`;

test.each(["es2022", "es2020"])("standard decorators run as for target %s", { tags: ["slow"] }, (target) =>
  // With fields as in ES2022, they get their values before the parameters of the constructor do.
  expectSameAsTsc(
    { target },
    { "main.ts": target === "es2022" ? STANDARD.replace("this.given.length", "3") : STANDARD },
  ),
);

test.each(["commonjs", "es2022"])("experimental decorators get their metadata, with module %s", async (module) => {
  const compilerOptions = { module, target: "es2022", experimentalDecorators: true, emitDecoratorMetadata: true };
  const folder = folderWith({
    "tsconfig.json": JSON.stringify({ compilerOptions }),
    "store.ts": `export interface Options {}\nexport class Store {}`,
    "main.ts": `import { Options, Store } from "./store";
      Reflect.metadata = (key, types) => () => void (key === "design:paramtypes" && console.log(types.map((type) => type.name).join()));
      const inject = (_, key, index) => console.log(key, index);
      const twice = (_, __, { value }) => ({ value: () => 2 * value() });
      const named = (base) => class Service extends base {};
      @named class Orders { constructor(store: Store, @inject options: Options) {} @twice count(limit: number) { return 2; } }
      console.log(Orders.name, new Orders().count());`,
  });
  const expected = ["Number", "Store,Object", "undefined 1", "Service 4"];
  expect(await outputOf({ file: join(folder, "main.ts") })).toEqual(expected);
});

test("with module commonjs, imports become calls of require in their places", { tags: ["slow"] }, () =>
  expectSameAsTsc(
    { target: "es2022", module: "commonjs" },
    {
      "main.ts": `console.log("first", require.main === module, this === exports);
        import anonymous, { count, add, passed } from "./counter";
        import dual from "dual";
        import * as path from "node:path";
        import old = require("./counter");
        add();
        console.log(anonymous(), count, old.count, passed, dual, path.basename("/a"), exports.early);
        export const early = 1;
        import("./counter").then((counter) => console.log(counter === old, Object.keys(old).sort()));`,
      "counter.ts": `import { early } from "./main"; console.log("in a cycle", early);
        export let count = 0; export function add() { count++; }
        export * from "./other"; export default () => "default";`,
      "other.ts": `export const passed = "passed"; export default "not passed";`,
      "node_modules/dual/package.json": `{ "exports": { "import": "./es.mjs", "require": "./common.js" } }`,
      "node_modules/dual/common.js": `module.exports = "required";`,
    },
  ),
);

test("an ES module gets the default export of TypeScript that runs as CommonJS, which may have a top-level await", async () => {
  const folder = folderWith({
    "tsconfig.json": `{ "compilerOptions": { "module": "commonjs" } }`,
    "main.ts": `import name from "./name"; console.log(await name);`,
    "name.ts": `export default typeof module;`,
  });
  expect(await outputOf({ file: join(folder, "main.ts") })).toEqual(["object"]);
});

test("a crash in a decorated class names the line that was written", async () => {
  const main = `const keep = () => {};\n@keep\nclass A {\n  @keep\n  run(): void {\n    throw new Error("boom");\n  }\n}\nnew A().run();`;
  const file = join(folderWith({ "main.ts": main }), "main.ts");
  expect((await failureOf(outputOf({ file }))).message).toContain(`boom\n    at ${file}:6\n    at ${file}:9\n`);
});

const WITH_TYPES = {
  "tsconfig.json": `{ "files": ["main.ts", "size.d.ts"], "compilerOptions": { "module": "commonjs", "strict": false,
    "lib": ["es5"], "types": [], "experimentalDecorators": true, "emitDecoratorMetadata": true } }`,
  "size.d.ts": `declare const enum Size { Large = 7 }`,
  "main.ts": `Reflect.metadata = (_, type) => (_, key) => console.log(key, type?.name);
    import "./order";
    namespace N { export const a = Size.Large; } namespace N { console.log(a); }`,
  "order.ts": `import { Level, keep } from "./item"; type Status = "open" | "paid";
    export class Order { @keep level: Level; @keep status: Status; @keep paid: Date | undefined; }`,
  "item.ts": `import { Order } from "./order"; export enum Level { Low } export function keep() {}
    class Item { @keep order: Order; }`,
};

test("the project's own compiler supplies what depends on types", { tags: ["slow"] }, async () => {
  const folder = folderWith(WITH_TYPES);
  symlinkSync(join(import.meta.dirname, "../../../node_modules"), join(folder, "node_modules"));
  const expected = ["order undefined", "level Number", "status String", "paid Date", "7"];
  expect(await outputOf({ file: join(folder, "main.ts") })).toEqual(expected);
});

test("without that compiler, such metadata is refused", async () => {
  const { message } = await failureOf(outputOf({ file: join(folderWith(WITH_TYPES), "main.ts") }));
  expect(message).toMatch(/order\.ts.*the type Level: install typescript/);
});
