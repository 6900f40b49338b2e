import "./waits.mjs";
queueMicrotask(() => console.log("after all that were ready"));
