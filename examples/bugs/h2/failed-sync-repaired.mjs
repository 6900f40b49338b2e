import { h2 } from "./h2.mjs";

export default h2("2.6.260", "ext4");
