// A replicated store with an old and a new build. FLAW names a mistake of new.mjs, and NODES the size of the cluster:
// FLAW=escaped-values npx faultline hunt bench/upgrades/design.mjs
// ROLLBACK=1 also returns to the old build, which loses data, because it does not know the new build's snapshot.
import { serverDesign } from "faultline/server";

const { FLAW = "", NODES = "3", ROLLBACK } = process.env;

export default serverDesign(new URL("./new.mjs", import.meta.url), {
  upgradeFrom: new URL("./old.mjs", import.meta.url),
  rollback: ROLLBACK === "1",
  nodes: Number(NODES),
  port: 80,
  args: ({ ids }) => ids,
  env: { FLAW },
  async read({ key }, { http }) {
    const { status, text } = await http("GET", `/${key}`);
    if (status === 404) return { ok: true, value: null };
    return status === 200 ? { ok: true, value: text } : undefined;
  },
  async write({ key, value }, { http }) {
    const { status } = await http("PUT", `/${key}`, value);
    return status === 200 ? { ok: true } : undefined;
  },
});
