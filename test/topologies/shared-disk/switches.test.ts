import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { sharedDisk, sharedDiskMode } from "../../../topologies/shared-disk/shared-disk.ts";
import {
  AS_WRITTEN,
  CAREFUL,
  formatSwitches,
  parseSwitches,
  SWITCH_NAMES,
  type Switches,
} from "../../../topologies/shared-disk/switches.ts";
import { UnknownModeError } from "../../../topologies/definition/unknown-mode.ts";

describe("the name of a mode", () => {
  test("consists of a base and the switches that differ from it", () => {
    expect(parseSwitches("as-written")).toEqual(AS_WRITTEN);
    expect(parseSwitches("careful")).toEqual(CAREFUL);
    expect(parseSwitches("as-written+leases+retry")).toEqual({ ...AS_WRITTEN, leases: true, retry: true });
    expect(parseSwitches("careful+no-leases+lock")).toEqual({ ...CAREFUL, leases: false, lock: true });
  });

  test("is refused if it has an unknown part, and the error lists the valid ones", () => {
    expect(() => parseSwitches("as-written+lease")).toThrow(UnknownModeError);
    expect(() => parseSwitches("as-written+lease")).toThrow(/the switch 'lease'.*leases/);
    expect(() => parseSwitches("careful+no-nothing")).toThrow(/the switch 'nothing'/);
    expect(() => parseSwitches("perfect")).toThrow(/the base 'perfect'.*as-written, careful/);
    expect(() => parseSwitches("as-written+")).toThrow(UnknownModeError);
  });

  test("identifies any combination of switches", () => {
    const switches = fc.record(Object.fromEntries(SWITCH_NAMES.map((name) => [name, fc.boolean()])));
    fc.assert(
      fc.property(switches, (chosen) => {
        expect(parseSwitches(formatSwitches(chosen as Switches))).toEqual(chosen);
      }),
    );
  });
});

test("a mode's id is recognised among other designs and kept as given", () => {
  expect(sharedDiskMode("single")).toBeUndefined();
  expect(sharedDiskMode("shared-disk:as-written+retry+leases")?.id).toBe("shared-disk:as-written+retry+leases");
  expect(sharedDisk({ ...CAREFUL, leases: false }).id).toBe("shared-disk:careful+no-leases");
  expect(sharedDisk(AS_WRITTEN).id).toBe("shared-disk:as-written");
});

test("modes based on the careful one have its promises, and the others those of the proposal", () => {
  const promised = (id: string): string[] => sharedDiskMode(id)?.promises.map(({ property }) => property) ?? [];
  expect(promised("shared-disk:careful+no-leases")).toEqual(promised("shared-disk:careful"));
  expect(promised("shared-disk:as-written+leases")).toEqual(promised("shared-disk:as-written"));
  expect(promised("shared-disk:careful")).toEqual([
    "reads-answered",
    "values-written",
    "staleness-bounded",
    "session-reads",
    "fresh-as-asked",
    "linearizable",
    "durable",
    "reads-whole",
    "cleans-up",
    "progress",
    "messages-understood",
  ]);
});
