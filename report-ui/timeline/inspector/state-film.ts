import { Film } from "../../../explain/picture/film.ts";
import { emptyStateSamples } from "../../../explain/facts/state-samples.ts";
import type { PicturedRun } from "../../../explain/picture/run-index.ts";
import type { Scene } from "../../../explain/picture/scene.ts";
import type { SequenceSource } from "../../../explain/timeline/sequence.ts";

/** Completes the trace of a program, which has no states. A recording keeps its identity, by which its index is cached. */
export function picturedRunOf(source: SequenceSource): PicturedRun {
  if (source.stateSamples !== undefined && source.states !== undefined) return source as PicturedRun;
  return { ...source, states: [], stateSamples: emptyStateSamples() };
}

/** The state of all machines at each record. A plain film only knows the moments at which its picture changes. */
export class StateFilm extends Film {
  override at(record: number): Scene {
    return this.stillAt(record);
  }

  hasDatabase(host: string): boolean {
    return this.index.run.stateSamples.stores.some((store) => store.host === host && store.versions.length > 0);
  }

  /** Returns the names of a node's fields that the step of a record has changed. */
  changedFields(host: string, record: number): string[] {
    const states = this.index.states.get(host);
    if (states === undefined || states.since(record) !== this.index.startOfStep(record)) return [];
    const before = states.values[states.placeAt(record) - 1]?.fields ?? {};
    const now = states.at(record)?.fields ?? {};
    return Object.keys(now).filter((name) => now[name] !== before[name]);
  }
}
