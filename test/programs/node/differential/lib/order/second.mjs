import "./waits.mjs";
console.log("second");
