import { spawnSync } from "node:child_process";

export type Protocol = "tcp" | "udp";

/** The exit code with which {@link PROBE} says that the port is in use. */
const IN_USE = 3;
const PROBE = `
  const [protocol, host, port] = process.argv.slice(1);
  const socket = protocol === "tcp"
    ? require("node:net").createServer().listen(+port, host)
    : require("node:dgram").createSocket("udp4").bind(+port, host);
  socket.on("listening", () => process.exit(0));
  socket.on("error", ({ code }) => process.exit(code === "EADDRINUSE" ? ${IN_USE} : 0));
`;

/**
 * Whether a port of this machine is in use. Node tells only after the call that binds it has returned, when the caller
 * can no longer choose another. So a child process tries it, which takes about as long as Node needs to start.
 */
export function isPortInUse(protocol: Protocol, host: string, port: number): boolean {
  return (
    spawnSync(process.execPath, ["-e", PROBE, protocol, host, String(port)], { stdio: "ignore" }).status === IN_USE
  );
}
