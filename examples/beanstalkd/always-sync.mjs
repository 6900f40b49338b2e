import { serverDesign } from "faultline/server";
import { ARGS, BEANSTALKD, options } from "./default.mjs";

export default serverDesign(BEANSTALKD, { ...options, args: [...ARGS, "-f0"] });
