import type { TraceEvent } from "../../host/trace.ts";
import type { CommonFields } from "../definition/fields.ts";
import { positionOf } from "../operations/position.ts";
import type { StepInvariant } from "../definition/step-invariant.ts";

/** The maximum number of positions whose digests are remembered. */
const MAX_DIGESTS = 8_192;

/** Nodes that have applied the same last entry have the same data. */
export const contentsAgree: StepInvariant = {
  name: "contents-agree",
  watch() {
    const digests = new Map<number, { readonly host: string; readonly digest: string }>();
    const last = new Map<string, number>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, { fields }] of nodes) {
          const { applied, appliedEpoch, digest } = fields as CommonFields;
          if (typeof applied !== "number" || typeof appliedEpoch !== "number" || typeof digest !== "string") continue;
          const position = positionOf(appliedEpoch, applied);
          if (last.get(host) === position) continue;
          last.set(host, position);
          const known = digests.get(position);
          if (known === undefined) {
            digests.set(position, { host, digest });
            if (digests.size > MAX_DIGESTS) for (const oldest of digests.keys()) if (digests.delete(oldest)) break;
          } else if (known.digest !== digest) {
            return {
              kind: known.host === host ? "invariant-contents-changed" : "invariant-contents-differ",
              host,
              other: known.host,
              epoch: appliedEpoch,
              place: applied,
            };
          }
        }
        return undefined;
      },
    };
  },
};
