import { shellWord } from "../../explain/replay-command.ts";

/** Returns the shell command that opens a file in the browser on this operating system. */
export function openCommand(
  path: string,
  { platform, env }: Pick<NodeJS.Process, "platform" | "env"> = process,
): string {
  if (platform === "darwin") return `open ${shellWord(path)}`;
  // Unlike `start`, this program is the same in cmd.exe, PowerShell and Git Bash.
  if (platform === "win32") return `explorer ${shellWord(path)}`;
  // A plain distribution of WSL has no xdg-open.
  const isWsl = env["WSL_DISTRO_NAME"] !== undefined;
  return isWsl ? `explorer.exe "$(wslpath -w ${shellWord(path)})"` : `xdg-open ${shellWord(path)}`;
}
