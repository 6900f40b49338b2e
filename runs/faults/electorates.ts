import type { MemberChange } from "../../topologies/definition/topology.ts";

/** A set of voting hosts. The data is safe as long as fewer than half of them lose their copy. */
export type Electorate = readonly string[];

/** Whether fewer than half of each electorate are among some hosts. */
export function isMinorityOf(electorates: readonly Electorate[], hosts: ReadonlySet<string>): boolean {
  return electorates.every(
    (electorate) => electorate.filter((host) => hosts.has(host)).length <= minorityOf(electorate.length),
  );
}

/** The largest number that is less than half. */
export function minorityOf(count: number): number {
  return Math.floor((count - 1) / 2);
}

/** A change of the members that an operator makes. */
export interface MemberStep {
  readonly host: string;
  readonly change: MemberChange;
}

/**
 * Returns the present electorates and all that can follow when any of the steps are done.
 *
 * @param nodes all hosts: any of them may take the place of one that is replaced
 */
export function futureElectorates(
  now: readonly Electorate[],
  steps: readonly MemberStep[],
  nodes: readonly string[],
): readonly Electorate[] {
  return steps.reduce((before, step) => [...before, ...before.flatMap((each) => after(each, step, nodes))], now);
}

function after(electorate: Electorate, { host, change }: MemberStep, nodes: readonly string[]): Electorate[] {
  const left = electorate.filter((each) => each !== host);
  switch (change) {
    case "joins":
      return [[...left, host]];
    case "leaves":
      // The last member cannot be removed.
      return left.length === 0 ? [] : [left];
    case "replaces":
      if (electorate.includes(host)) return [];
      return [[...electorate, host], ...electorate.map((each) => [...electorate.filter((one) => one !== each), host])];
    case "is-replaced": {
      // The spare joins before the other leaves.
      const spares = nodes.filter((node) => !electorate.includes(node));
      return spares.flatMap((spare) => [
        [...electorate, spare],
        [...left, spare],
      ]);
    }
  }
}
