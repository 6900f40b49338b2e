import type { TraceValue } from "../../host/trace.ts";
import { actsOf, type Act, type StateAct } from "../../report/twin/acts.ts";
import type { Recording } from "../../report/recording/run-outcome.ts";

/** Lists what the machines of a recorded run did. Of their states, the page has the roles and `fields`. */
export function actsOfRecording({ records, states, causes: { offsets, causes } }: Recording): Act[] {
  const known = new Map<string, Readonly<Record<string, TraceValue>>>();
  const changes = states.flatMap(({ rank, host, state }): StateAct[] => {
    const { event = 0, time = 0 } = records[rank] ?? {};
    const [old = {}, now] = [
      known.get(host),
      { ...state?.fields, role: state?.role, ready: state?.ready } as Record<string, TraceValue>,
    ];
    known.set(host, now);
    return Object.keys({ ...old, ...now }).flatMap((path) =>
      old[path] === now[path] ? [] : { event, time, host, path, before: old[path], after: now[path] },
    );
  });
  return actsOf(records, changes, (event) =>
    offsets[event] === offsets[event + 1] ? undefined : causes[offsets[event] ?? 0],
  );
}
