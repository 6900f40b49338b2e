import { nats } from "./nats.mjs";

export default nats("2.12.1", ["n0", "n1", "n2"], "ext4");
