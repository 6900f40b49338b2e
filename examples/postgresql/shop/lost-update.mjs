// The shop reads a counter and then sets it. A hunt finds a lost update.
import { installedPostgres, serverDesign } from "faultline/server";

export const APP = new URL("./app.mjs", import.meta.url);

/** @satisfies {import("faultline/server").ServerOptions} */
export const machines = {
  port: 8080,
  databases: { db: installedPostgres({ schema: new URL("./tables.sql", import.meta.url) }) },
};

/** @returns {import("faultline/server").ServerOptions} */
export const countWith = (route) => ({
  ...machines,
  // After an error, the change may have happened or not. A method says so by returning nothing.
  async increment({ key, delta }, { http, callId }) {
    const { status } = await http("POST", route, { key, delta, id: callId });
    return status === 200 ? { ok: true } : undefined;
  },
  async "read-counter"({ key }, { http }) {
    const { status, text } = await http("POST", "/counter", { key });
    return status === 200 ? { ok: true, value: Number(text) } : undefined;
  },
});

export default serverDesign(APP, countWith("/read-and-set"));
