// A primary that waits for one of two standbys, with an operator and planned switchovers. It loses no acknowledged write.
import { serverDesign } from "faultline/server";
import { POSTGRES } from "./alone.mjs";
import { awaitLoss, insist, promote, STREAMING } from "./failover.mjs";
import { withStandbys } from "./standbys.mjs";

export default serverDesign(POSTGRES, {
  ...withStandbys({ standbys: 2, isSynchronous: true }),

  // Whoever replaces the primary first clears `state.primary`, so that nobody else begins to replace it too.
  async operator(operator) {
    const { ids, state, kill } = operator;
    state.primary = "n0";
    await awaitLoss(operator, () => state.primary);
    const lost = state.primary;
    state.primary = undefined;
    // It would go on as a primary. To return as a standby, it would need pg_rewind, so a run has only one failover.
    await kill(lost);
    await promote(
      operator,
      ids.filter((id) => id !== lost),
    );
  },

  actions: {
    async switchover(wanted, operator) {
      const { ids, state, restart } = operator;
      const former = state.primary;
      if (former === undefined || former === wanted) return false;
      state.primary = undefined;
      await restart(former, { files: { "standby.signal": "" } });
      // If a fault has kept the former primary from sending its whole log, it is promoted again.
      const successor = await promote(operator, [wanted, ...ids.filter((id) => id !== wanted)]);
      await insist(operator, successor, STREAMING, ({ count }) => count === ids.length - 1);
      state.primary = successor;
      return successor !== former;
    },
  },
});
