// A Node application on one node, and PostgreSQL on another. Run "npm install pg" first.
import { serverDesign } from "faultline/server";
import { options, POSTGRES } from "./alone.mjs";

export default serverDesign(new URL("./app.mjs", import.meta.url), {
  nodes: ["app", "db"],
  programs: { db: POSTGRES },
  clients: ["app"],
  port: ({ id }) => (id === "db" ? options.port : 8080),
  args: ({ id }) => (id === "db" ? options.args : []),
  diskImage: { db: options.diskImage },
  hostFolders: options.hostFolders,
  removeAtStart: options.removeAtStart,
  faultModel: options.faultModel,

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
