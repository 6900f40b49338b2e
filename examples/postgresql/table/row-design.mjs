// PostgreSQL as a row of the table of hazards. As in the model, the operator cannot stop a primary that is cut off.
import { serverDesign } from "faultline/server";
import { actions, POSTGRES } from "../alone.mjs";
import { awaitLoss, promote } from "../failover.mjs";
import { withStandbys } from "../standbys.mjs";

/** @param {{ standbys: number, isSynchronous: boolean, promotes: "newest" | "first" }} row */
export function rowDesign({ promotes, ...cluster }) {
  return serverDesign(POSTGRES, {
    ...withStandbys(cluster),
    actions,
    // PostgreSQL does not ask whether it was replaced while it was down. So the first primary restarts as a standby.
    files: ({ id, restarted }) => (id === "n0" && restarted ? { "standby.signal": "" } : {}),
    async operator(operator) {
      const [primary, ...standbys] = operator.ids;
      await awaitLoss(operator, () => primary);
      await promote(operator, standbys, promotes);
    },
  });
}
