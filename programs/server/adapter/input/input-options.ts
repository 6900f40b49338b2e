/** The options of an adapter whose program takes its operations on standard input. */
import type { StartOptions } from "../adapter.ts";

export function takesInput({ port }: StartOptions): boolean {
  return port === "stdin";
}

/** @throws TypeError if the options contradict each other */
export function checkInputOptions(options: StartOptions): void {
  if (takesInput(options) && options.clientProgram !== undefined)
    throw new TypeError(`serverDesign: 'clientProgram' needs a server with a port; remove it, or port: "stdin"`);
  if (options.clientProgram !== undefined && options.operations !== undefined)
    throw new TypeError(`serverDesign: with a client program, 'operations' belongs into 'clientProgram'`);
}
