import { spawnSync } from "node:child_process";
import { serverDesign } from "faultline/server";
import { ARGS, options as queue } from "../../beanstalkd/default.mjs";

export const options = {
  ...queue,
  version: spawnSync("beanstalkd", ["-v"], { encoding: "utf8" }).stdout?.trim(),
  // With -f0, beanstalkd syncs its log after each change.
  args: [...ARGS, "-f0"],
};

export default serverDesign("beanstalkd", options);
