import { isJournaled, pageFate, type CrashChoice } from "../../../sim/fs/power-loss/crash-choice.ts";
import type { FileInode } from "../../../sim/fs/inode.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import type { OutcomeLine } from "./outcome-texts.ts";

/** Describes the outcome of a power loss, with one line for each unsynced change that could survive or be lost. */
export function describeOutcome(
  volume: Volume,
  choices: readonly CrashChoice[],
  outcome: readonly number[],
): readonly OutcomeLine[] {
  return choices.flatMap((choice, at): OutcomeLine[] => {
    const option = outcome[at] ?? 0;
    switch (choice.kind) {
      case "directory-operation":
        return [describeOperation(choice.operation, option === 1)];
      case "journal":
        return choice.operations.map(({ operation }) =>
          describeOperation(operation, isJournaled(choice, operation, option)),
        );
      case "size": {
        const { size } = choice.sizes[option] ?? { size: 0 };
        const params = { file: nameOf(volume, choice.file), size, all: choice.file.size };
        return [{ id: "crash-left-size", params }];
      }
      case "page": {
        const { version, torn, garbage } = pageFate(choice, option);
        const place = { file: nameOf(volume, choice.file), page: choice.page };
        if (garbage) return [{ id: "crash-left-garbage", params: place }];
        const writes = { ...place, version, all: choice.touching.length };
        if (torn === 0) return [{ id: "crash-left-page", params: writes }];
        return [{ id: "crash-left-torn-page", params: { ...writes, sectors: sectorsOf(torn) } }];
      }
    }
  });
}

/** Formats an outcome for the command line, such as "0.1.3". */
export function outcomeText(outcome: readonly number[]): string {
  return outcome.length === 0 ? "-" : outcome.join(".");
}

/** Parses the format of {@link outcomeText}. Returns undefined if the text is invalid. */
export function parseOutcome(text: string): number[] | undefined {
  if (text === "-") return [];
  return /^\d+(\.\d+)*$/.test(text) ? text.split(".").map(Number) : undefined;
}

interface DirectoryOperation {
  readonly kind: string;
  readonly name: string;
  readonly from: string | undefined;
}

function describeOperation({ kind, name, from = "" }: DirectoryOperation, kept: boolean): OutcomeLine {
  const what = kind === "link" || kind === "unlink" ? kind : "rename";
  return { id: `crash-${kept ? "kept" : "lost"}-${what}`, params: { name, from } };
}

function sectorsOf(mask: number): string {
  const sectors: number[] = [];
  for (let sector = 0; sector < 8; sector++) if ((mask & (1 << sector)) !== 0) sectors.push(sector);
  return sectors.join(",");
}

/** Returns the name of a file, from the page cache or else from the disk. A minus sign marks one that was removed. */
function nameOf(volume: Volume, file: FileInode): string {
  for (const directory of volume.inodes.values()) {
    if (directory.type !== "directory") continue;
    for (const [name, { inode }] of directory.entries) if (inode === file) return name;
    for (const [name, inode] of directory.durable) if (inode === file) return `−${name}`;
    for (const { name, inode } of directory.unsynced) if (inode === file) return `−${name}`;
  }
  return `inode ${file.number}`;
}
