import { serverDesign } from "faultline/server";
import { options } from "./beanstalkd.mjs";

export default serverDesign("beanstalkd", {
  ...options,
  // With these variables, glibc overwrites the memory that a program frees. A use of it then crashes at once, and not by chance.
  env: { MALLOC_PERTURB_: "165", GLIBC_TUNABLES: "glibc.malloc.tcache_count=0" },
  // Beside each consumer, four workers reserve a job of another tube at the same time. They hang up when the call ends.
  async receive(operation, client) {
    const workers = [];
    while (workers.length < 4) workers.push(await client.connect());
    for (const command of ["use other", "watch other", "put 0 0 60 1\r\nx", "reserve"]) {
      for (const worker of workers) await worker.write(`${command}\r\n`);
      for (const worker of workers) await worker.readLine();
    }
    return options.receive(operation, client);
  },
});
