import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import type { MessageId } from "../../report/messages/english.ts";

/** Plays something at a pace that the reader chooses. */
export function Player({
  say,
  paces,
  advance,
  onStop,
}: {
  readonly say: (id: MessageId, params?: Readonly<Record<string, number>>) => string;
  /** The paces to choose from, in seconds. The second one is the default. */
  readonly paces: readonly number[];
  /** Called for each frame with the share of the pace that has passed since the last call. Returns false at the end. */
  readonly advance: (share: number) => boolean;
  readonly onStop?: () => void;
}) {
  const playing = useSignal(false);
  const pace = useSignal(paces[1] ?? 1);
  // The latest function, because the component is drawn again while it plays.
  const latest = useRef({ advance, onStop });
  latest.current = { advance, onStop };
  const isPlaying = playing.value;
  useEffect(() => {
    if (!isPlaying) return undefined;
    let before = performance.now();
    const next = (now: number): void => {
      const share = Math.max(0, now - before) / 1000 / pace.peek();
      before = now;
      if (latest.current.advance(share)) frame = requestAnimationFrame(next);
      else playing.value = false;
    };
    let frame = requestAnimationFrame(next);
    return () => {
      cancelAnimationFrame(frame);
      latest.current.onStop?.();
    };
  }, [isPlaying]);
  return (
    <div class="player">
      <button type="button" aria-pressed={isPlaying} onClick={() => (playing.value = !isPlaying)}>
        <span aria-hidden="true">{isPlaying ? "‖" : "▶"}</span> {say(isPlaying ? "play-pause" : "play")}
      </button>
      <select
        aria-label={say("play-pace")}
        value={pace.value}
        onChange={({ currentTarget }) => (pace.value = Number(currentTarget.value))}
      >
        {paces.map((seconds) => (
          <option key={seconds} value={seconds}>
            {say("play-part", { seconds })}
          </option>
        ))}
      </select>
    </div>
  );
}
