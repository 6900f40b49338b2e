import { expect, test } from "vitest";
import { LinuxWorld, runScript } from "../support/linux-world.ts";

test("a program that ends at once after ENOSYS has no verdict", async () => {
  const run = runScript(function* (main) {
    yield* main.attempt("openat2");
    yield* main.call("exit_group", 1);
  });
  await expect(run).rejects.toThrow("failed after it had asked for the system call openat2");
});

test("the node learns of a refusal that its program survives, but not of the C library's own probes", async () => {
  const features: string[] = [];
  await runScript(
    function* (main) {
      for (const name of ["rseq", "clone3", "membarrier"]) expect(yield* main.attempt(name)).toBe("ENOSYS");
      yield* main.call("poll", 0, 0, 1);
    },
    { listener: { refused: (feature) => void features.push(feature) } },
  );
  expect(features).toEqual(["the system call membarrier"]);
});

test("a call that the kernel does not know ends the run, and is named", async () => {
  const run = runScript(function* (main) {
    yield* main.attempt("ptrace");
  });
  await expect(run).rejects.toThrow("made the system call ptrace, which Faultline does not simulate");
});

test("musl's registration for membarrier excuses no failure", async () => {
  const world = new LinuxWorld();
  const { endings } = world.addNode([
    function* (main) {
      expect(yield* main.attempt("membarrier", 16, 0)).toBe("ENOSYS");
      yield* main.call("exit_group", 1);
    },
  ]);
  await world.run();
  expect(endings).toMatchObject([{ status: 1 }]);
});
