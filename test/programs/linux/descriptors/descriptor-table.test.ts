import { afterEach, expect, test, vi } from "vitest";
import { FAMILY, SOCKET_TYPE } from "../../../../programs/linux/abi/socket-address.ts";
import { Description } from "../../../../programs/linux/descriptors/description.ts";
import { ProgramStopped } from "../../../../programs/program.ts";
import { LinuxWorld } from "../support/linux-world.ts";

afterEach(() => void vi.restoreAllMocks());

test("if the kernel closes a file that a descriptor refers to, the program is stopped, and sees no error", async () => {
  const results: unknown[] = [];
  const world = new LinuxWorld();
  world.addNode([
    function* (thread) {
      const fd = yield* thread.call("socket", FAMILY.INET, SOCKET_TYPE.DGRAM);
      // This plants a bug in the kernel: the copy of a descriptor is not counted.
      vi.spyOn(Description.prototype, "retain").mockReturnThis();
      yield* thread.call("close", yield* thread.call("dup", fd));
      results.push(yield* thread.attempt("dup", fd));
    },
  ]);
  await expect(world.run()).rejects.toThrow(ProgramStopped);
  expect(results).toEqual([]);
});
