// Build the server first, and again after each change: npx faultline build
import { serverDesign } from "faultline/server";

// A method that returns nothing leaves the outcome unknown, which is right for any reply that you are unsure of.
export default serverDesign(new URL("./store.wasm", import.meta.url), {
  // Remove `nodes` once your server replicates its data. Each scenario then chooses the number of nodes.
  nodes: 1,
  port: 8080,
  args: ({ id }) => ["-listen", `${id}:8080`, "-dir", "/data"],
  // Hunts also stop a native build with SIGTERM. WebAssembly has no signals, so its hunts list that as not tested.
  gracefulStop: true,
  async read({ key }, { http }) {
    const { status, text } = await http("GET", `/keys/${encodeURIComponent(key)}`);
    if (status === 200) return { ok: true, value: text };
    if (status === 404) return { ok: true, value: null };
  },
  async write({ key, value }, { http }) {
    const { status } = await http("PUT", `/keys/${encodeURIComponent(key)}`, value);
    if (status === 200) return { ok: true };
  },
  async delete({ key }, { http }) {
    const { status } = await http("DELETE", `/keys/${encodeURIComponent(key)}`);
    if (status === 200) return { ok: true };
  },
});
