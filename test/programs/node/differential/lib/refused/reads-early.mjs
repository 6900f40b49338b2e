import { Shape } from "./early.mjs";
console.log("reads early");
export class Circle extends Shape {}
