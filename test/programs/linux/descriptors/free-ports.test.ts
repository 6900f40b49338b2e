import { expect, test } from "vitest";
import {
  ANY,
  decodeInternetAddress,
  encodeInternetAddress,
  FAMILY,
  SOCKET_TYPE,
} from "../../../../programs/linux/abi/socket-address.ts";
import { packInts } from "../../../../programs/linux/abi/words.ts";
import { runScript } from "../support/linux-world.ts";

test.each(["STREAM", "DGRAM"] as const)("a new socket of the type %s does not get the port of a closed one", (type) =>
  runScript(function* (thread) {
    const ports = new Set<number>();
    for (let count = 0; count < 10; count++) {
      const address = encodeInternetAddress(ANY);
      const fd = yield* thread.call("socket", FAMILY.INET, SOCKET_TYPE[type]);
      yield* thread.call("bind", fd, address, address.length);
      yield* thread.call("getsockname", fd, address, packInts(address.length));
      yield* thread.call("close", fd);
      ports.add(decodeInternetAddress(address).port);
    }
    expect([...ports].filter((port) => port >= 32_768 && port <= 60_999)).toHaveLength(10);
  }),
);
