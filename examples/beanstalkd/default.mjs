import { serverDesign } from "faultline/server";
import { SECOND } from "faultline/topologies";
import { queueWorkload } from "faultline/workloads";

export const BEANSTALKD = "/usr/bin/beanstalkd";

/** The files of the log are small, so that a short run fills several. */
export const ARGS = ["-b", "/data", "-s", "2048"];

/** Sends a command, and returns the words of the reply's first line. */
async function ask(connection, command) {
  await connection.write(`${command}\r\n`);
  return (await connection.readLine()).split(" ");
}

export const options = {
  workload: queueWorkload({ redelivery: SECOND }),
  nodes: 1,
  port: 11300,
  fileSystem: "ext4",
  async enqueue({ key, value }, { connect }) {
    const connection = await connect();
    await ask(connection, `use ${key}`);
    const [status] = await ask(connection, `put 0 0 60 ${new TextEncoder().encode(value).length}\r\n${value}`);
    if (status === "INSERTED") return { ok: true };
    if (status === "OUT_OF_MEMORY") return { failed: status };
  },
  // A reservation ends with its connection, and so with this call. The job is then ready until somebody deletes it.
  async receive({ key }, { connect }) {
    const connection = await connect();
    await ask(connection, `watch ${key}`);
    const [status, id, bytes] = await ask(connection, "reserve-with-timeout 0");
    if (status === "RESERVED") return { ok: true, value: { value: await connection.read(Number(bytes)), receipt: id } };
    if (status === "TIMED_OUT") return { ok: true, value: null };
  },
  async ack({ receipt }, { connect }) {
    const [status] = await ask(await connect(), `delete ${receipt}`);
    if (status === "DELETED") return { ok: true };
    if (status === "NOT_FOUND") return { failed: status };
  },
};

export default serverDesign(BEANSTALKD, { ...options, args: ARGS });
