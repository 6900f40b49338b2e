console.log("waits begins");
process.nextTick(console.log, "tick");
queueMicrotask(() => console.log("microtask"));
await new Promise((resolve) => setTimeout(resolve, 5));
console.log("waits ends");
