import { setFlagsFromString } from "node:v8";

/**
 * The newest version of Node whose V8 is known to have the options that commands set, as in cli/faultline.js. V8 prints
 * an error if it lacks one.
 */
const NEWEST_WITH_OPTIONS = 26;

/** Sets options of V8 for this thread and those that it starts, in the versions of Node from `oldest` to `newest`. */
export function setV8Options(options: string, newest = NEWEST_WITH_OPTIONS, oldest = 0): void {
  const major = Number.parseInt(process.versions.node, 10);
  if (major >= oldest && major <= newest) setFlagsFromString(options);
}

/** Adapts V8 to a hunt of a model, which makes hundreds of short runs. Call this before its threads start. */
export function tuneForModels(): void {
  tuneForSuites();
  // Hardly any function is hot enough to repay its compilation soon. Node 24 has a quick compiler for the meantime.
  setV8Options("--invocation-count-for-maglev=1200 --invocation-count-for-turbofan=30000", NEWEST_WITH_OPTIONS, 24);
}

/** Adapts V8 to many runs of models. Call this before their threads start. */
export function tuneForSuites(): void {
  // V8 would discard the code of rare faults, and the shapes of their objects, before they hit again.
  setV8Options("--no-flush-bytecode --retain-maps-for-n-gc=100");
  // Whatever V8 creates in the old generation keeps its whole run alive, which the collector must then copy.
  setV8Options("--no-allocation-site-pretenuring");
  // Little outlives a run, so collect seldom, and without helpers that would only take the time of other workers.
  setV8Options("--min-semi-space-size=32 --initial-old-space-size=128 --no-parallel-scavenge");
  // A second copy of each loop's first round takes longer to compile than it saves.
  setV8Options("--no-turbo-loop-peeling");
}
