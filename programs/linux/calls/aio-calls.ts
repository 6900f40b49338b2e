/** Linux's own asynchronous reads and writes. The thread that submits one waits for it, as it may have to on Linux. */

import { codeOf, fail, numberOfError, refuse, stopAtGap } from "../abi/errors.ts";
import { PROT } from "../abi/flags.ts";
import { getWord, has, packWords } from "../abi/words.ts";
import { EventCounter } from "../descriptors/counters.ts";
import { TreeFile } from "../descriptors/tree-file.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import { PAGE_BYTES } from "../kernel/memory/layout.ts";
import type { SystemCalls, Task } from "../kernel/task.ts";
import { readDeadline } from "./time-calls.ts";
import { readInto, readVectors, writeWithFlags, type Vector } from "./transfer-calls.ts";

const COMMAND = { PREAD: 0, PWRITE: 1, FSYNC: 2, FDSYNC: 3, PREADV: 7, PWRITEV: 8 } as const;
const REQUEST_BYTES = 64;
const HAS_EVENTFD = 1;
const RWF_NOWAIT = 8;

export function createAioCalls(kernel: LinuxKernel): SystemCalls {
  /** The events that each context has completed. */
  const contexts = new Map<number, Buffer[]>();
  const findEvents = (context: number): Buffer[] => contexts.get(context) ?? fail("EINVAL");
  return {
    *io_setup(_size, at) {
      // libaio looks for a ring at this address. It finds zeros, and then calls io_getevents.
      const page = kernel.guest.memory.createAnonymous(PAGE_BYTES);
      const request = { length: PAGE_BYTES, protection: PROT.READ, isShared: false };
      const context = yield* kernel.process.addressSpace.map(page, request);
      kernel.memory.writeWords(at, context);
      contexts.set(context, []);
    },
    io_destroy: (context) => (contexts.delete(context) ? 0 : fail("EINVAL")),
    // Every request has been completed by now.
    io_cancel: () => fail("EINVAL"),
    *io_submit(context, count, listAt) {
      const events = findEvents(context);
      for (const [index, at] of kernel.memory.readWords(listAt, count).entries()) {
        try {
          yield* submit(kernel, at, events);
        } catch (error) {
          if (index === 0 || codeOf(error) === undefined) throw error;
          return index;
        }
      }
      return count;
    },
    *io_getevents(context, least, most, at, timeoutAt) {
      const events = findEvents(context);
      yield* kernel.sleep(() => events.length >= least, readDeadline(kernel, timeoutAt), "fails-after-stop");
      const taken = events.splice(0, most);
      kernel.memory.write(at, Buffer.concat(taken));
      return taken.length;
    },
  };
}

/** @param at a struct iocb */
function* submit(kernel: LinuxKernel, at: number, events: Buffer[]): Task {
  const request = Buffer.from(kernel.memory.read(at, REQUEST_BYTES));
  const file = kernel.find(request.readInt32LE(20));
  const counter = has(request.readUInt32LE(56), HAS_EVENTFD) ? kernel.find(request.readInt32LE(60)) : undefined;
  if (!(file instanceof TreeFile)) return stopAtGap("called io_submit on what is no file");
  if (has(request.readUInt32LE(12), RWF_NOWAIT)) refuse("EOPNOTSUPP", "RWF_NOWAIT");
  let result: number;
  try {
    result = yield* perform(kernel, file, request);
  } catch (error) {
    const code = codeOf(error);
    if (code === undefined) throw error;
    result = -numberOfError(code);
  }
  events.push(packWords(request.readBigUInt64LE(0), at, result, 0));
  if (counter instanceof EventCounter) counter.add(1n);
}

function* perform(kernel: LinuxKernel, file: TreeFile, request: Buffer): Task<number> {
  const [flags, command] = [request.readUInt32LE(12), request.readUInt16LE(16)];
  const [at, length, position] = [getWord(request, 24), getWord(request, 32), getWord(request, 40)];
  const listVectors = (): Vector[] => (command >= COMMAND.PREADV ? readVectors(kernel, at, length) : [[at, length]]);
  if (command === COMMAND.PREAD || command === COMMAND.PREADV)
    return yield* readInto(kernel, file, listVectors(), { flags: 0, position });
  if (command === COMMAND.PWRITE || command === COMMAND.PWRITEV)
    return yield* writeWithFlags(kernel, file, listVectors(), position, flags);
  if (command !== COMMAND.FSYNC && command !== COMMAND.FDSYNC) stopAtGap(`called io_submit with command ${command}`);
  yield* file.call("sync", command === COMMAND.FSYNC ? "sync" : "datasync");
  return 0;
}
