const fs = require("node:fs");
const { codeOf } = require("./lib/code-of.cjs");

process.chdir(process.env.DIR);
const fd = fs.openSync("file", "w+");
const never = () => console.log("never");
const calls = [
  () => fs.unlink(undefined, never),
  () => fs.rename("file", 7, never),
  () => fs.readFile("file", "utf9", never),
  () => fs.writeFile("file", 7, never),
  () => fs.stat("file"),
  () => fs.mkdirSync("folder", { recursive: "yes" }),
  () => fs.openSync("a\0b", "w"),
  () => fs.chmodSync("file", "rwx"),
  () => fs.ftruncateSync(fd, 1.5),
  () => fs.readSync(fd, Buffer.alloc(4), 2, 4, 0),
  () => fs.writevSync(fd, ["text"]),
  () => fs.closeSync(-1),
];
console.log(calls.map(codeOf), fs.readdirSync("."), fs.promises === require("node:fs/promises"));

(async () => {
  const handle = await fs.promises.open("file", "r+");
  for (const call of [() => handle.write(7), () => handle.truncate("1"), () => fs.promises.utimes("file", "x", 0)]) {
    await call().catch(({ code }) => console.log(code));
  }
  await handle.write("text");
  console.log((await handle.read(Buffer.alloc(2), null, 2, 0)).bytesRead, (await handle.read()).bytesRead);
  console.log((await handle.read(Buffer.alloc(2), { offset: null, position: 1 })).bytesRead);
  await handle.close();
  await fs.promises.cp("file", "copy", { filter: async (from) => console.log(from.split("/").at(-1)) ?? true });
})();
