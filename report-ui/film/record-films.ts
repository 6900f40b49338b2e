/** Runs each script on each design, as the playground would, and keeps a frame of each step. */

import { momentAtTime } from "../../explain/facts/history.ts";
import { Film } from "../../explain/picture/film.ts";
import { addNews, emptyRun } from "../../explain/picture/run-news.ts";
import type { Drain } from "../../host/drain.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import { COMPARED_MODES, DOCUMENT_DESIGNS } from "../../scenarios/suites/comparison-suite.ts";
import { LiveSession } from "../engine-room/live-session.ts";
import { USER } from "../playground/session-plan.ts";
import { serversOf, type Session } from "../playground/session.ts";
import { emptySession, scriptStart, stageScript, type Cast } from "./cast.ts";
import type { Frame, RecordedFilms } from "./frame.ts";
import { observeFailover, observeFiles } from "./observe.ts";
import { isAboutFiles, KEY, SCRIPTS, type ScriptedHazard } from "./scripts.ts";
import { numberOf, takeSnapshot } from "./take-snapshot.ts";

export async function recordFilms(drain: Drain): Promise<RecordedFilms> {
  const modes = [...Object.values(COMPARED_MODES).flat(), ...DOCUMENT_DESIGNS.map(({ asWritten }) => asWritten)];
  const casts: Record<string, Cast> = {};
  for (const mode of modes) casts[mode] ??= await findCast(mode, drain);
  const frames: Record<string, Record<string, readonly Frame[]>> = {};
  for (const hazard of Object.keys(SCRIPTS) as ScriptedHazard[]) {
    for (const design of DOCUMENT_DESIGNS.flatMap(({ sketched, repaired }) => [sketched, repaired])) {
      (frames[hazard] ??= {})[design] = await recordFrames(hazard, design, casts[design] as Cast, drain);
    }
  }
  return { casts, frames: frames as RecordedFilms["frames"] };
}

/** Runs a session up to a time. `momentAt` converts a time of the session to a moment of the film. */
export async function filmSession(
  session: Session,
  to: Duration,
  drain: Drain,
): Promise<{ readonly film: Film; readonly momentAt: (time: Duration) => number }> {
  const request = { wanted: "stretch", session, known: undefined, to } as const;
  const { machines, news, faultsFrom } = await new LiveSession(drain).stretch(request);
  const run = emptyRun(machines);
  addNews(run, news);
  return {
    film: new Film(run, { machines: [...machines.nodes, USER], keys: [KEY] }),
    momentAt: (time) => momentAtTime(faultsFrom + time, run.records),
  };
}

/** Writes the key once, and looks which node leads the store that receives it. */
async function findCast(design: string, drain: Drain): Promise<Cast> {
  const at = scriptStart(design);
  const session: Session = { ...emptySession(design), acts: [{ kind: "write", key: KEY, at }] };
  const { film, momentAt } = await filmSession(session, at + SECOND, drain);
  const { nodes, clients } = film.at(momentAt(at + SECOND));
  const primary = nodes.find(({ host }) => host === clients[0]?.operation?.node);
  const store = primary?.stores.find(({ values }) => numberOf(values[0]?.value) !== undefined);
  if (primary === undefined || store === undefined) throw new Error(`${design} has not acknowledged a write`);
  const members = nodes.filter(({ stores }) => stores.some(({ group }) => group === store.group));
  const isMember = (host: string): boolean => members.some((node) => node.host === host);
  const replicas = serversOf(session).nodes.filter((host) => host !== primary.host && isMember(host));
  return { primary: primary.host, replicas, group: store.group };
}

async function recordFrames(hazard: ScriptedHazard, design: string, cast: Cast, drain: Drain): Promise<Frame[]> {
  const { session, ends } = stageScript(hazard, design, cast);
  const { film, momentAt } = await filmSession(session, ends.at(-1) ?? 0, drain);
  const observe = isAboutFiles(hazard) ? observeFiles : observeFailover;
  const frames: Frame[] = [];
  let since = 0;
  for (const end of ends.map(momentAt)) {
    const request = film.operations.findLast(({ invoked }) => invoked <= end);
    const { reads = false, invoked = 0, answered = Infinity } = request ?? {};
    // A node may catch up soon after a read. The frame shows the data from which the node has answered.
    const moment = reads && answered > since ? Math.min(answered, end) : end;
    const snapshot = takeSnapshot({ film, cast, isAboutFiles: isAboutFiles(hazard), moment, since });
    const confirmed = film.operations.findLast(
      (each) => !each.reads && each.outcome === "ok" && (each.answered ?? Infinity) <= moment,
    );
    const context = { earlier: frames, confirmed: Number(confirmed?.value ?? 0), isNewRequest: invoked > since };
    frames.push({ ...snapshot, confirmed: context.confirmed, ...observe(snapshot, context) });
    since = end;
  }
  return frames;
}
