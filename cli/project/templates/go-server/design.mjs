// Build the server first, and again after each change: npx --no-install faultline build
import { serverDesign } from "faultline/server";

// This adapter tells Faultline how to start the server, and turns each operation of a client into a request.
// If you are not sure what a reply means, return nothing. The outcome of the operation then counts as unknown.
// node_modules/faultline/docs/servers.md explains how to change this file for your own server.
export default serverDesign(new URL("./store.wasm", import.meta.url), {
  // Remove `nodes` if your server replicates its data. Each scenario then chooses the number of nodes.
  nodes: 1,
  port: 8080,
  args: ({ id }) => ["-listen", `${id}:8080`, "-dir", "/data"],
  // Hunts also stop a native build with SIGTERM. WebAssembly has no signals, so a hunt of store.wasm cannot test this.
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
