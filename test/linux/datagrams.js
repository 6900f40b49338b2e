/** Tests a pair of servers that exchange datagrams. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../package/tools.js";

/** @param {object} options */
const createAdapter = (options) => `import { serverDesign } from "faultline/server";

async function ask(connect, line, decode) {
  const server = await connect();
  await server.write(line + "\\n");
  const reply = await server.readLine();
  return reply.startsWith("=") ? decode(reply.slice(1)) : undefined;
}

export default serverDesign("./relay", {
  nodes: 2,
  disk: "none",
  clients: ["n0"],
  leads: () => false,
  port: ({ id }) => (id === "n0" ? 8080 : undefined),
  args: ({ id }) => [id],
  read: ({ key }, { connect }) => ask(connect, key, (value) => ({ ok: true, value: value || null })),
  write: ({ key, value }, { connect }) => ask(connect, key + " " + value, () => ({ ok: true })),
  ...${JSON.stringify(options)},
});`;

/** @param {import("./project.js").Project} project */
export function checkDatagrams(project) {
  project.compile("relay", "cc programs/relay.c");
  /** @type {(name: string, options: object) => ReturnType<typeof project.faultline>} */
  const run = (name, options) => {
    writeFileSync(join(project.folder, `${name}.mjs`), createAdapter(options));
    return project.faultline(["replay", "check-message", "--design", `./${name}.mjs`, "--seed", "0"]);
  };
  const repeated = run("repeated", {});
  check("the first item for messages shows that a datagram is applied twice", repeated.status === 1, repeated.text);
  const once = run("once", { withoutFaults: ["duplication"] });
  check("without duplicates, the same servers hold in their first item", once.status === 0, once.text);
}
