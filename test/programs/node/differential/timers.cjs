const timers = require("node:timers/promises");

// The delays are far apart, so that a busy machine fires them in this order too.
const fired = [];
const all = Array.from({ length: 300 }, (_, at) => setTimeout(() => fired.push(at), at % 3 === 0 ? 1 : 1e6));
all.forEach((timer, at) => (at % 3 !== 0 || at % 7 === 0) && clearTimeout(at % 2 === 0 ? timer : Number(timer)));
const immediate = setImmediate(() => {});
console.log(
  immediate.constructor.name,
  new Set(
    process
      .getActiveResourcesInfo()
      .filter((type) => /^(Tim|Imm)/.test(type))
      .sort(),
  ),
);
process.on("exit", () => console.log(fired.join(), all[3]._destroyed, all[3]._idleTimeout, immediate.hasRef()));
timers.setTimeout(1, undefined, { signal: 1 }).catch(({ code }) => console.log(code));
