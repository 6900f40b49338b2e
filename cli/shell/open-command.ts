import { shellWord } from "../../explain/replay-command.ts";

/** Returns the shell command that opens a file in the browser on this operating system. */
export function openCommand(path: string): string {
  switch (process.platform) {
    case "darwin":
      return `open ${shellWord(path)}`;
    case "win32":
      return path.includes(" ") ? `start "" "${path}"` : `start ${path}`;
    default:
      return `xdg-open ${shellWord(path)}`;
  }
}
