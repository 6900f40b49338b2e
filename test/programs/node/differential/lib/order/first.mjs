import "./below-first.mjs";
console.log("first");
