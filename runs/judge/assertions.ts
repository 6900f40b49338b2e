import { describePlace, type AssertionsOfRun } from "../../topologies/assertion.ts";
import type { Message } from "../../host/text/message.ts";
import { isEvent } from "../events.ts";
import type { Finding } from "../scenario.ts";
import type { Evidence } from "./evidence.ts";
import { findingAt } from "./findings.ts";

/**
 * Finds the assertions inside a server that were broken. Like an invariant, an assertion may rely on the fault model. So
 * it does not count once a fault has gone beyond that model.
 */
export function findBrokenAssertions({ observed, excuse, beyondModelFrom = 0 }: Evidence): Finding[] {
  return observed.flatMap(({ host, time, data }) => {
    if (!isEvent(data, "program-assertion-broken") || (excuse !== "nothing" && time >= beyondModelFrom)) return [];
    const { assertion, statement, type, file, lineNumber: line, details } = data;
    const place = describePlace({ ...data, line });
    const params = { host, assertion, statement, type, place, file, line, function: data.function, details };
    const finding = findingAt("assertion-broken", host, time, params);
    return details === "" ? finding : { ...finding, message: { id: "finding-assertion-broken-details", params } };
  });
}

/** Says why a run may have broken an assertion without reporting it. */
export function describeUnreadAssertions(assertions: AssertionsOfRun | undefined): Message[] {
  const host = assertions?.unfinishedOn;
  return host === undefined ? [] : [{ id: "unknown-assertion-unfinished", params: { host } }];
}
