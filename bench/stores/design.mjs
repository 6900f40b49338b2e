// The adapter for all stores in this folder. The benchmark copies it beside each executable.
import { serverDesign } from "faultline/server";
import { COMMON_FAULTS, tolerates } from "faultline/topologies";

async function ask(connect, line) {
  const server = await connect();
  await server.write(`${line}\n`);
  return server.readLine();
}

async function change(connect, line) {
  return (await ask(connect, line)) === "OK" ? { ok: true } : undefined;
}

export default serverDesign(new URL("./store", import.meta.url), {
  nodes: 1,
  port: 8080,
  args: ["8080", "/data"],
  // The stores were written to survive a failed sync whose pages stay in the cache for the next process.
  faultModel: tolerates(...COMMON_FAULTS, "sync-failure"),
  async read({ key }, { connect }) {
    const answer = await ask(connect, `GET ${key}`);
    if (answer === "NONE") return { ok: true, value: null };
    return answer.startsWith("VALUE ") ? { ok: true, value: answer.slice("VALUE ".length) } : undefined;
  },
  write: ({ key, value }, { connect }) => change(connect, `SET ${key} ${value}`),
  delete: ({ key }, { connect }) => change(connect, `DEL ${key}`),
});
