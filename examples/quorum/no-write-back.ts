import { quorumStore } from "./quorum.ts";

export default quorumStore({ writesBack: false });
