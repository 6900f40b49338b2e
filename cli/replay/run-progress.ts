import type { MessageId } from "../../messages/english.ts";
import { CLEAR_LINE, type Terminal } from "../../terminal/terminal.ts";

/** Milliseconds between two updates. Shorter runs show nothing. */
const REDRAW_EVERY = 100;

/**
 * Shows how far a single run is until it ends, on a terminal only. A load that measures may take a minute.
 *
 * @param id the message that tells the number of events
 * @param events returns the number of events so far. A timer asks for it, because a run on this thread may not look at
 *   the clock
 */
export async function showProgress<Result>(
  terminal: Terminal,
  id: MessageId,
  run: Promise<Result>,
  events: () => number,
): Promise<Result> {
  if (!terminal.interactive) return run;
  const timer = setInterval(() => {
    terminal.write(`${CLEAR_LINE}  ${terminal.say(id, { events: events() })}`);
  }, REDRAW_EVERY);
  try {
    return await run;
  } finally {
    clearInterval(timer);
    terminal.write(CLEAR_LINE);
  }
}

/** Seconds between two lines of {@link showSeconds}. */
const LINE_EVERY = 10;

/** Says now and then that work in other processes goes on. It writes whole lines, so that a log shows them too. */
export async function showSeconds<Result>(terminal: Terminal, id: MessageId, work: Promise<Result>): Promise<Result> {
  const start = performance.now();
  const timer = setInterval(() => {
    const seconds = Math.round((performance.now() - start) / 1000);
    terminal.write(`${terminal.dim(terminal.say(id, { seconds }))}\n`);
  }, LINE_EVERY * 1000);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}
