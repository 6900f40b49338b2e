import type { Duration } from "../host/time.ts";
import type { SimulatorAssertionError } from "./assertion.ts";
import type { RecentEvent } from "./recent-events.ts";
import type { Wait } from "./device.ts";

/** Where a run was when it failed. */
export interface FailurePlace {
  readonly time: Duration;
  /** The number of events executed. */
  readonly event: number;
  /** The name of the host, or "" for the world. */
  readonly host: string;
  readonly task: string;
  /** The last events, oldest first. */
  readonly lastEvents: readonly RecentEvent[];
}

/**
 * Thrown when a run cannot continue. The cause is an error in the test harness or in a node, and never a verdict on a
 * design.
 */
export abstract class SimulationFailure extends Error {
  readonly place: FailurePlace;

  constructor(message: string, place: FailurePlace) {
    super(message);
    this.place = place;
  }
}

/** The run has not reached its goal, but no event is pending: all tasks wait for each other. */
export class DeadlockFailure extends SimulationFailure {
  override readonly name = "DeadlockFailure";
  readonly waits: readonly Wait[];

  constructor(place: FailurePlace, waits: readonly Wait[]) {
    const who = waits.map((wait) => `${wait.host} (${wait.task}) waits for ${wait.what}`).join("; ");
    super(`deadlock at event ${place.event}: nothing is pending, ${who === "" ? "and nobody waits" : who}`, place);
    this.waits = waits;
  }
}

/** Events continue, but time does not advance. */
export class LivelockFailure extends SimulationFailure {
  override readonly name = "LivelockFailure";

  constructor(place: FailurePlace, events: number) {
    super(
      `livelock at event ${place.event}: ${events} events without time passing, the last ${describePlace(place)}`,
      place,
    );
  }
}

/** A device, the fault injector or another part of the world threw an error. This is a bug in the test harness. */
export class WorldFailure extends SimulationFailure {
  override readonly name = "WorldFailure";

  constructor(place: FailurePlace, error: unknown) {
    super(
      `error in the simulated world at event ${place.event}, ${describePlace(place)}: ${describeError(error)}`,
      place,
    );
    this.cause = error;
  }
}

/** The simulator has broken one of its own rules; see assertion.ts. */
export class AssertionFailure extends SimulationFailure {
  override readonly name = "AssertionFailure";

  constructor(place: FailurePlace, error: SimulatorAssertionError) {
    super(`a bug of Faultline at event ${place.event}: ${error.message}`, place);
    this.cause = error;
  }
}

/** The run reached its limit of events. The place is that of the next event. */
export class EventLimitFailure extends SimulationFailure {
  override readonly name = "EventLimitFailure";

  constructor(place: FailurePlace, limit: number) {
    super(`more than ${limit} events, the next ${describePlace(place)}`, place);
  }
}

/**
 * A promise was rejected without a handler. This is detected at the end of a batch of events. To get the exact host and
 * task, repeat the seed with a batch size of 1.
 */
export class UnhandledRejectionFailure extends SimulationFailure {
  override readonly name = "UnhandledRejectionFailure";
  readonly reason: unknown;
  /** Whether {@link place} is the event itself, and not only the last one of its batch. */
  readonly exact: boolean;

  constructor(place: FailurePlace, reason: unknown, exact: boolean) {
    super(
      `unhandled rejection ${exact ? describePlace(place) : `at or shortly before event ${place.event}`}: ${describeError(reason)}`,
      place,
    );
    this.reason = reason;
    this.exact = exact;
  }
}

/** Returns the message of an error without its stack, which differs between JavaScript engines and bundles. */
export function describeError(error: unknown): string {
  if (error instanceof Error) return error.name === "Error" ? error.message : `${error.name}: ${error.message}`;
  return String(error);
}

function describePlace(place: FailurePlace): string {
  return place.host === "" ? "in the world" : `on ${place.host} (${place.task})`;
}
