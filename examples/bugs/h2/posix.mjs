import { h2 } from "./h2.mjs";

export default h2("2.5.252", "posix");
