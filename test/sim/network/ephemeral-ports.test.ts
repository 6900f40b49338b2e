import { expect, test } from "vitest";
import { EphemeralPorts, FIRST_EPHEMERAL, LAST_PORT } from "../../../sim/network/ephemeral-ports.ts";

test("after the last port come the first ones that are free", () => {
  const ports = new EphemeralPorts(LAST_PORT);
  const take = (): number => ports.take((port) => port === FIRST_EPHEMERAL);
  expect([take(), take(), ports.hasWrapped]).toEqual([LAST_PORT, FIRST_EPHEMERAL + 1, true]);
});
