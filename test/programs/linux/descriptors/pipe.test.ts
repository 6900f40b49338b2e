import { expect, test } from "vitest";
import { FAMILY, SOCKET_TYPE } from "../../../../programs/linux/abi/socket-address.ts";
import { runScript } from "../support/linux-world.ts";

test("the two ends of a pipe have one inode, which no other pipe or socket has", () =>
  runScript(function* (thread) {
    const { reader, writer } = yield* thread.openPipe();
    const other = yield* thread.openPipe();
    const openSocket = () => thread.call("socket", FAMILY.INET, SOCKET_TYPE.STREAM);
    const identities: string[] = [];
    for (const fd of [reader, writer, other.reader, yield* openSocket(), yield* openSocket()]) {
      const status = Buffer.alloc(144);
      yield* thread.call("fstat", fd, status);
      // The device and the inode are the first two fields.
      identities.push(status.toString("hex", 0, 16));
    }
    expect(identities.map((each) => identities.indexOf(each))).toEqual([0, 0, 2, 3, 4]);
  }));
