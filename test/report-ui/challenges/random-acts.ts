import { MILLISECOND } from "../../../host/time.ts";
import {
  hasAction,
  KEYS,
  serversOf,
  newSession,
  type Act,
  type UserAction,
} from "../../../report-ui/playground/session.ts";

const ACTIONS = ["promote", "promote-anyway", "transfer-leader", "move-shard", "flush", "compact"];
const PAUSES = [5, 100, 300, 700, 1_500, 3_500];

/**
 * Returns acts of every kind that the playground offers, at the pace of a hasty or a patient reader.
 *
 * @param below returns a whole number below its argument
 */
export function randomActs(design: string, size: number, below: (limit: number) => number): Act[] {
  const session = newSession(design, size);
  const { nodes, all } = serversOf(session);
  const actions = ACTIONS.filter((action) => hasAction(session, action));
  const pick = <Item>(items: readonly Item[]): Item => items[below(items.length)] as Item;
  const key = (): string => (below(4) === 0 ? pick(KEYS) : KEYS[0]);
  const userActions = (): UserAction[] => {
    const [host, other, node] = [pick(all), pick(all), pick(nodes)];
    return [
      ...[1, 2, 3].map((): UserAction => ({ kind: "write", key: key() })),
      { kind: "read", key: key() },
      ...[node, pick(nodes)].map((from): UserAction => ({ kind: "read", key: key(), from })),
      ...(["off", "on", "isolate", "isolate", "rejoin"] as const).map((kind) => ({ kind, host })),
      ...(host === other ? [] : [{ kind: "cut", host, other } as const]),
      ...actions.map((action): UserAction => ({ kind: "operate", host: node, action })),
      { kind: pick(["repair", "repair", "busy"] as const) },
    ];
  };
  let at = 0;
  return Array.from({ length: 6 + below(12) }, () => ({
    ...pick(userActions()),
    at: (at += pick(PAUSES) * MILLISECOND),
  }));
}
