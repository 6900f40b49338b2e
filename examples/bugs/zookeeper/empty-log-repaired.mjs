import { zookeeper } from "./zookeeper.mjs";

export default zookeeper("3.10.0");
