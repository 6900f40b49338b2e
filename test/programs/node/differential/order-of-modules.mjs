import "./lib/order/first.mjs";
import "./lib/order/second.mjs";
import "./lib/order/cycle.mjs";
import "./lib/loud.mjs";
import { createRequire } from "node:module";
import { attempt } from "./lib/attempt.mjs";

console.log("main");
await attempt("order/fails.mjs", "order/fails.mjs");
try {
  createRequire(import.meta.url)("./lib/order/unused.mjs");
} catch ({ code }) {
  console.log(code);
}
await new Promise(() => {});
