import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as v from "valibot";
import { AS_TRACED } from "../../../explain/wording/record-message.ts";
import { SENTENCE, type Act } from "../../../explain/twin/acts.ts";
import { wordingOf } from "../../../explain/twin/align.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { ExitCode } from "../../shell/exit-code.ts";
import type { Recorded } from "./record.ts";

const moment = { host: v.string(), time: v.number(), text: v.string() };

/** What all versions of `faultline replay --all --json` print. */
const replayed = v.object({
  verdict: v.picklist(["holds", "violated", "excused", "unknown", "failed"]),
  fingerprint: v.optional(v.string(), ""),
  findings: v.optional(v.array(v.object({ ...moment, kind: v.string() })), []),
  data: v.optional(v.object({ harms: v.array(v.object({ harm: v.string(), text: v.string() })) }), { harms: [] }),
  error: v.optional(v.object({ reason: v.string() })),
  events: v.optional(v.array(v.object(moment)), []),
});

/**
 * Runs a plan with a build that has no cli/record-program.ts yet. Its timeline has sentences, but neither fields nor
 * states.
 *
 * @param main the program of its command line
 */
export function recordAsText(main: string, plan: Plan): Recorded {
  const folder = mkdtempSync(join(tmpdir(), "faultline-twin-"));
  try {
    writeFileSync(join(folder, "plan.json"), JSON.stringify(plan));
    const words = [main, "replay", "plan.json", "--all", "--json"];
    const env = { ...process.env, LC_ALL: "C", NO_COLOR: "1" };
    const { status, stdout, stderr } = spawnSync(process.execPath, words, {
      cwd: folder,
      env,
      encoding: "utf8",
      maxBuffer: 2 ** 29,
    });
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), replayed), stdout);
    if (!parsed.success) {
      return { is: status === ExitCode.USAGE ? "unfit" : "broken", reason: stderr.trim().split("\n")[0] ?? "" };
    }
    const { verdict, fingerprint, findings, data, error, events } = parsed.output;
    const hosts = [...new Set(events.map(({ host }) => host))];
    const end = events.at(-1)?.time ?? 0;
    const troubles = [
      ...(verdict === "violated" ? findings : []),
      ...(error === undefined ? [] : [{ kind: "failed", time: end, text: error.reason }]),
      ...data.harms.map(({ harm, text }) => ({ kind: harm, time: end, text })),
    ].map(({ kind, time, text }) => {
      return { name: kind, time, hosts, message: { id: AS_TRACED, params: { text } } };
    });
    return {
      is: "run",
      run: { verdict, fingerprint, troubles, fates: [], acts: actsOfText(events) },
      lacks: [],
      isText: true,
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The text timeline has no causal links, so an act's parent is the last message that its machine sent or received. */
function actsOfText(events: readonly { readonly host: string; readonly time: number; readonly text: string }[]): Act[] {
  const sent = new Map<string, number>();
  return events.map(({ host, time, text }, at): Act => {
    const type = text.startsWith("receives ") ? "input" : text.startsWith("sends ") ? "effect" : "event";
    // Sentences that differ only in their numbers count as the same kind of event.
    const data = { kind: SENTENCE, decision: wordingOf(text), text };
    const act = {
      type,
      host,
      time,
      step: time,
      record: at,
      parent: type === "input" ? -1 : (sent.get(host) ?? -1),
      data,
    } as const;
    if (type !== "event") sent.set(host, at);
    return act;
  });
}
