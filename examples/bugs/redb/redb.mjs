import { serverDesign } from "faultline/server";

async function ask({ connect }, line) {
  const program = await connect();
  await program.write(`${line}\n`);
  return program.readLine();
}

export default serverDesign(new URL("./installed/target/debug/store", import.meta.url), {
  version: "redb 5.0.1",
  port: "stdin",
  fileSystem: "ext4",
  read: async ({ key }, client) => ({ ok: true, value: (await ask(client, key)) || null }),
  async write({ key, value }, client) {
    if ((await ask(client, `${key} ${value}`)) === "OK") return { ok: true };
  },
});
