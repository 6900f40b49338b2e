import { MILLISECOND, type Duration } from "../../host/time.ts";

export const ms = (duration: Duration): string => `${(duration / MILLISECOND).toFixed(2)} ms`;

/** @param name may begin with a line break, for the head of a table */
export function printRow(name: string, ...cells: readonly string[]): void {
  console.log(name.padEnd(name.startsWith("\n") ? 35 : 34) + cells.map((cell) => cell.padStart(13)).join(""));
}

/** Prints a real and a simulated figure. @returns by which factor they differ */
export function printFactor(
  name: string,
  real: number,
  simulated: number,
  show = (value: number) => value.toFixed(2),
): number {
  const factor = Math.max(real, simulated) / Math.min(real, simulated);
  printRow(`  ${name}`, show(real), show(simulated), factor.toFixed(2));
  return factor;
}
