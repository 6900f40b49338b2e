/** Runs a simulation whose third seed never ends, unless the argument is "passes". It prints a line before it hangs. */
import { writeSync } from "node:fs";
import { simulate } from "../../../../programs/node/index.ts";

// Keep the real function, because a simulated process has its own output.
const write = writeSync;
const hangs = process.argv[2] !== "passes";

await simulate({ nodes: {}, seeds: 4 }, ({ seed }) => {
  if (!hangs || seed !== 3) return;
  write(1, "hangs\n");
  for (;;);
});
