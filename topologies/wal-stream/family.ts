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

export const walStreamFamily = {
  name: "wal-stream",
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
} as const satisfies DesignFamily;
