process.once("beforeExit", (code) => setTimeout(console.log, 1, "once more after", code));
process.on("beforeExit", () => {
  console.log("beforeExit");
  setTimeout(console.log, 1000, "never").unref();
  clearImmediate(setImmediate(console.log, "never"));
});
process.on("exit", (code) => console.log("exit", code));
setTimeout(() => (process.exitCode = 259), 1);
