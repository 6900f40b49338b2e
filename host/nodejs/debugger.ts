/** Whether this process was started for a debugger. Node does not tell whether one has connected. */
export function isDebugged(): boolean {
  return process.features.inspector && process.getBuiltinModule("node:inspector").url() !== undefined;
}
