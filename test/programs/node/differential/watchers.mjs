import fs from "node:fs";

process.chdir(process.env.DIR);
const log = fs.watch(".", (_, name) => {
  console.log("changed", name);
  log.close();
});
log.on("close", () => {
  console.log("closed");
  log.close();
});
fs.mkdirSync("first");

// A file of the project never changes, and a link may lead to it.
fs.watch(import.meta.filename, { persistent: false }, () => console.log("never"));
await new Promise((resolve) => log.on("close", resolve));
fs.symlinkSync(import.meta.dirname, "project");
console.log(fs.readFileSync("project/lib/notes.txt", "utf8").trim(), fs.existsSync("project/nothing"));
for await (const { name } of await fs.promises.opendir("project/lib/refused/common")) console.log(name.length > 0);

const writing = setInterval(() => fs.writeFileSync("first/second", ""), 5);
for await (const { filename } of fs.promises.watch("first")) {
  console.log(filename);
  break;
}
clearInterval(writing);

const handle = await fs.promises.open("first/second");
handle.createReadStream().on("close", () => console.log("the stream closes with its handle"));
await handle.close();
