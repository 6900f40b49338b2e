import anonymous, { Box, count, countTo, late, self } from "./lib/counter.mjs";
import * as stars from "./lib/stars.mjs";
import common, { change, named } from "./lib/common.cjs";
import settings from "./lib/settings.json" with { type: "json" };
import path, { sep } from "node:path";
import { createRequire, syncBuiltinESMExports } from "node:module";

countTo(1, 2);
console.log(count, late, { count }, { [count]: count }, self(), self``, this, anonymous.name, settings);
console.log(new Box(), new Box.Inner() instanceof Box.Inner, typeof require, typeof __dirname);

// Inner variables hide the imported ones.
const hiding = (count, { late = count, ...self } = {}, [Box] = [3]) => [count++, count, late, self, Box];
count: for (const count of [5]) {
  console.log(
    hiding(count),
    { count: 1 }.count,
    new (class {
      count = count;
    })().count,
  );
  break count;
}

change();
console.log(
  named,
  common.named,
  Object.keys(stars).filter((name) => name !== "module.exports"),
);
console.log(Reflect.set(stars, "late", 1), Reflect.set(stars, "other", 1), stars[Symbol.toStringTag]);

path.sep = "|";
console.log(sep);
syncBuiltinESMExports();
console.log(sep);

const again = await import("./lib/counter.mjs?again");
const required = createRequire(import.meta.url)("./lib/counter.mjs");
console.log(again.count, required.count, required.__esModule, "__esModule" in (await import("./lib/counter.mjs")));
