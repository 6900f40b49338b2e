import { SEQUENCE_LEVELS, type SequenceLevel } from "../../explain/timeline/sequence.ts";

/** The rows that a reader has chosen in the timeline. An omitted field has the run's default. */
export interface RowChoice {
  readonly follow?: string | undefined;
  readonly level?: SequenceLevel | undefined;
  /** The record to which "status:past" and "status:future" refer in `follow`. */
  readonly origin?: number | undefined;
}

export function formatRowChoice({ follow, level, origin }: RowChoice): URLSearchParams {
  const settings = new URLSearchParams();
  if (follow !== undefined) settings.set("follow", follow);
  if (level !== undefined) settings.set("level", level);
  if (origin !== undefined) settings.set("origin", String(origin));
  return settings;
}

/** Ignores an invalid setting, because the run can be shown without it. */
export function parseRowChoice(settings: URLSearchParams): RowChoice {
  const origin = settings.get("origin") ?? "";
  return {
    follow: settings.get("follow") ?? undefined,
    level: SEQUENCE_LEVELS.find((level) => level === settings.get("level")),
    origin: /^\d{1,15}$/.test(origin) ? Number(origin) : undefined,
  };
}
