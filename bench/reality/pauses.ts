import { MILLISECOND, type Duration } from "../../host/time.ts";
import { machineTime, cpuTime, type Span } from "./machine-time.ts";

/** How often the clock is read, if nothing holds up the process. */
const INTERVAL: Duration = MILLISECOND;
/** The shortest pause to record. Node's timers can be a millisecond late even without a pause. */
const SHORTEST: Duration = 2 * MILLISECOND;

/**
 * Records when this process stood still: other processes had the processors, the disk blocked a write, or the whole
 * machine was suspended. Time in which the process itself computed does not count.
 */
export class PauseWatch {
  private pauses: Span[] = [];

  constructor() {
    let [last, used] = [machineTime(), cpuTime()];
    const poll = (): void => {
      const [now, usedNow] = [machineTime(), cpuTime()];
      const pause = now - last - INTERVAL - (usedNow - used);
      if (pause >= SHORTEST) this.pauses.push([now - pause, now]);
      [last, used] = [now, usedNow];
    };
    setInterval(poll, INTERVAL / MILLISECOND).unref();
  }

  /** Returns the pauses since the last call. */
  take(): readonly Span[] {
    const { pauses } = this;
    this.pauses = [];
    return pauses;
  }
}
