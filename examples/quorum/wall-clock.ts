import { quorumStore } from "./quorum.ts";

export default quorumStore({ usesWallClock: true });
