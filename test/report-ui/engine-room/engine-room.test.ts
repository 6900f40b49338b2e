import { beforeEach, describe, expect, test } from "vitest";
import { EngineRoom } from "../../../report-ui/engine-room/engine-room.ts";
import type { FromEngineRoom, ToEngineRoom } from "../../../report-ui/engine-room/messages.ts";

const REQUEST: ToEngineRoom = { subject: { scenario: "failover", topology: "single", seed: 1 }, wanted: "verdict" };

/** A worker that answers when the test tells it to. */
class StillWorker implements Pick<Worker, "postMessage" | "terminate" | "onmessage" | "onerror"> {
  onmessage: Worker["onmessage"] = null;
  onerror: Worker["onerror"] = null;
  asked = 0;
  ended = false;

  postMessage(): void {
    this.asked++;
  }

  terminate(): void {
    this.ended = true;
  }

  answer(message: FromEngineRoom): void {
    this.onmessage?.call(this as unknown as Worker, { data: message } as MessageEvent);
  }
}

describe("the engine room", () => {
  let workers: StillWorker[];
  let room: EngineRoom;

  beforeEach(() => {
    workers = [];
    room = new EngineRoom(() => {
      const worker = new StillWorker();
      workers.push(worker);
      return Promise.resolve(worker);
    });
  });

  const alive = (): number => workers.filter(({ ended }) => !ended).length;
  const settled = (): Promise<void> => new Promise((resolve) => setTimeout(resolve));

  test("keeps one worker, however often a request is replaced while its worker starts", async () => {
    const answers = [1, 2, 3].map(() => room.run(REQUEST, () => undefined));
    await settled();
    workers.find(({ asked }) => asked > 0)?.answer({ type: "refused", reason: "test" });
    expect((await Promise.all(answers)).map(({ type }) => type)).toEqual(["cancelled", "cancelled", "refused"]);
    expect(alive()).toBe(1);
  });

  test("gives the first request to the worker that it has started beforehand", async () => {
    room.warmUp();
    await settled();
    void room.run(REQUEST, () => undefined);
    expect(workers.map(({ asked }) => asked)).toEqual([2]);
  });

  test("starts another worker if the idle one breaks", async () => {
    const first = room.run(REQUEST, () => undefined);
    await settled();
    workers[0]?.answer({ type: "refused", reason: "test" });
    await first;
    workers[0]?.onerror?.call(workers[0] as unknown as Worker, { preventDefault: () => undefined } as ErrorEvent);
    void room.run(REQUEST, () => undefined);
    await settled();
    expect(workers.map(({ asked }) => asked)).toEqual([1, 1]);
  });
});
