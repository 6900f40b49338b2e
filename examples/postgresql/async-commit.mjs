// With this setting, PostgreSQL confirms a commit before it has written its log. A hunt finds a lost write.
import { serverDesign } from "faultline/server";
import { options, POSTGRES } from "./alone.mjs";

export default serverDesign(POSTGRES, {
  ...options,
  nodes: 1,
  args: [...options.args, "-c", "synchronous_commit=off"],
});
