/** Says what became of the assertions inside a server in all runs of a hunt. */
import type { AssertionCount } from "../runs/results/tested.ts";
import { printWrapped, type Terminal } from "../terminal/terminal.ts";
import { describePlace } from "../topologies/definition/assertion.ts";
import { listUnmetAssertions } from "../report/hunt/unmet-assertions.ts";

/** Without `verbose`, no more are listed. */
const MAX_LISTED = 10;

/** Prints nothing for a design without assertions. */
export function printAssertions(out: Terminal, assertions: readonly AssertionCount[] = [], verbose = false): void {
  if (assertions.length === 0) return;
  const unmet = listUnmetAssertions(assertions);
  const reached = assertions.filter((each) => each.reached > 0).length;
  printWrapped(out, `  ${out.say("hunt-assertions", { known: assertions.length, reached })}`, "    ", out.dim);
  const listed = verbose ? unmet : unmet.slice(0, MAX_LISTED);
  for (const each of listed) {
    const params = { type: each.type, statement: each.message, place: describePlace(each) };
    printWrapped(out, `    ${out.say(`hunt-assertion-${each.reason}`, params)}`, "      ", out.yellow);
  }
  const more = unmet.length - listed.length;
  if (more > 0) printWrapped(out, `    ${out.say("hunt-assertions-more", { more })}`, "      ", out.yellow);
}
