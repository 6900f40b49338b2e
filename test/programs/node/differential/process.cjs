const fs = require("node:fs");
const { codeOf } = require("./lib/code-of.cjs");

Object.assign(process.env, { WORKERS: 4, EMPTY: null });
console.log(process.env.WORKERS + 1, structuredClone(process.env).EMPTY, process.mainModule === module);
process.on("warning", ({ name, code, message, detail }) => console.log(name, code, message.split("\n")[0], detail));
process.emitWarning("low on memory", { code: "LOW", detail: "1 MB" });
process.emitWarning(new RangeError("too many"));
clearTimeout(setTimeout(() => {}, 2 ** 31));

process.env.TZ = "Asia/Kathmandu";
console.log(new Date(1e12).getTimezoneOffset());

process.umask("027");
process.chdir(process.env.DIR);
fs.writeFileSync("file", "");
console.log(process.umask(), fs.statSync("file").mode.toString(8), fs.statSync("..").isDirectory());
console.log(
  [() => process.chdir("file"), () => process.hrtime(1), () => process.exit("x"), () => process.emitWarning(1)].map(
    codeOf,
  ),
);
