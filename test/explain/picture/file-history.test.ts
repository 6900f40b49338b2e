import { describe, expect, test } from "vitest";
import { FileHistory } from "../../../explain/picture/file-history.ts";
import { traceOf, type Told } from "../support/trace-of.ts";

/** Returns a function that lists the files after an event, with those that it has removed. */
function filesIn(events: Told[]): (rank: number) => string[] {
  const history = new FileHistory();
  for (const record of traceOf(events)) history.take(record);
  return (rank) => history.at(rank, rank).map(({ path, state }) => `${path} ${state}`);
}

describe("the history of files", () => {
  test("shows the files of each disk, and whether they are durable", () => {
    const files = filesIn([
      ["n1", "file-created", { path: "/db/2.tmp" }],
      ["n1", "file-synced", { path: "/db/2.tmp" }],
      ["n1", "file-renamed", { path: "/db/2.tmp", to: "/db/CURRENT" }],
      ["n1", "file-unlinked", { path: "/db/CURRENT" }],
      ["n1", "file-synced", { path: "/db/unheard-of" }],
    ]);
    expect(files(0)).toEqual(["/db/2.tmp new"]);
    expect(files(1)).toEqual(["/db/2.tmp synced"]);
    expect(files(2)).toEqual(["/db/2.tmp gone", "/db/CURRENT synced"]);
    expect(files(3)).toEqual(["/db/CURRENT gone"]);
    expect(files(4)).toEqual([]);
  });

  test("shows after a power loss the files that are left, and those whose deletion was lost", () => {
    const files = filesIn([
      ["n1", "file-created", { path: "/a" }],
      ["n1", "file-created", { path: "/b" }],
      ["n1", "file-created", { path: "/c" }],
      ["n1", "file-unlinked", { path: "/c" }],
      ["n1", "disk-crashed", { namesLost: "/b", namesBack: "/c" }],
      ["n1", "host-started", { incarnation: 2 }],
    ]);
    expect(files(5)).toEqual(["/a synced", "/c synced"]);
  });

  test("shows files in their new place after their directory was renamed", () => {
    const files = filesIn([
      ["n1", "directory-created", { path: "/tmp" }],
      ["n1", "file-created", { path: "/tmp/a" }],
      ["n1", "file-created", { path: "/tmpfile" }],
      ["n1", "file-renamed", { path: "/tmp", to: "/kept" }],
      ["n1", "file-unlinked", { path: "/kept/a" }],
    ]);
    expect(files(3)).toEqual(["/kept/a new", "/tmp/a gone", "/tmpfile new"]);
    expect(files(4)).toEqual(["/kept/a gone", "/tmpfile new"]);
  });
});
