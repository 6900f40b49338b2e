export * from "./counter.mjs";
export * from "./loud.mjs";
export * from "./common.cjs";
