import "./in-cycle.mjs";
await 0;
console.log("cycle");
export var unset = 1;
export default function () {
  return "hoisted";
}
