process.once("beforeExit", (code) => setTimeout(console.log, 1, "once more after", code));
process.on("exit", (code) => console.log("exit", code));
setTimeout(() => (process.exitCode = 3), 1);
