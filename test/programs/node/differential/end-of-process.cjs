process.once("beforeExit", (code) => setTimeout(console.log, 1, "once more after", code));
process.on("beforeExit", () => {
  console.log("beforeExit");
  setTimeout(console.log, 1000, "never").unref();
  clearImmediate(setImmediate(console.log, "never"));
});
const server = require("node:net").createServer();
process.once("beforeExit", () =>
  setTimeout(() => {
    process.once("beforeExit", () =>
      server.listen(0, "127.0.0.1", () => {
        console.log(
          process.getActiveResourcesInfo().includes("TCPServerWrap"),
          process._getActiveHandles().includes(server),
        );
        server.close();
      }),
    );
  }, 1),
);
process.on("exit", (code) => console.log("exit", code));
setTimeout(() => (process.exitCode = 259), 1);
