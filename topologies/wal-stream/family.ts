import type { DesignFamily } from "../definition/family.ts";
import { walStreamAsWritten } from "./as-written/as-written.ts";
import { walStreamStandby } from "./standby/standby.ts";
import { walStreamAsyncSupervised, walStreamSupervised } from "./supervised/supervised.ts";
import {
  walStreamAsync,
  walStreamFull,
  walStreamFullAsWritten,
  walStreamSemi,
  walStreamSemiAsWritten,
} from "./wal-stream.ts";
import { WAL_STREAM_MARKS } from "./marks.ts";

export const walStreamFamily = {
  name: "wal-stream",
  colour: "teal",
  modes: [
    walStreamAsync,
    walStreamSemi,
    walStreamFull,
    walStreamAsWritten,
    walStreamSemiAsWritten,
    walStreamFullAsWritten,
    walStreamSupervised,
    walStreamAsyncSupervised,
    walStreamStandby,
  ],
  defaultMode: walStreamSemi,
  playground: [
    walStreamAsync,
    walStreamSemi,
    walStreamStandby,
    walStreamFull,
    walStreamSupervised,
    walStreamAsyncSupervised,
    walStreamAsWritten,
    walStreamSemiAsWritten,
  ],
  flawed: [walStreamAsWritten, walStreamSemiAsWritten, walStreamFullAsWritten],
  compared: [
    { group: "wal-async", place: 3, modes: [walStreamAsync] },
    { group: "wal-semi", place: 4, modes: [walStreamSemiAsWritten, walStreamSemi, walStreamSupervised] },
    { group: "standby", place: 7, modes: [walStreamStandby] },
    { group: "wal-async-supervised", place: 9, modes: [walStreamAsyncSupervised] },
  ],
  coveragePoints: () => WAL_STREAM_MARKS,
} as const satisfies DesignFamily;
