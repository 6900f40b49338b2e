/**
 * Refuses systems on which durability and locking are not known to work. On Windows, for example, Node can neither sync
 * a directory nor lock a file.
 *
 * @throws Error with the code ENOTSUP
 */
export function assertSupportedSystem(): void {
  const { platform } = process;
  if (platform === "linux" || platform === "darwin") return;
  const system = platform === "win32" ? "Windows (win32); use WSL 2" : platform;
  const message = `real disks are supported on Linux and macOS, not on ${system}. A SimulatedMachine works everywhere`;
  throw Object.assign(new Error(message), { code: "ENOTSUP" });
}
