import hoisted, { unset } from "./cycle.mjs";
console.log(hoisted(), unset);
