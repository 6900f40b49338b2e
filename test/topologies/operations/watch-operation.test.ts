import { expect, test } from "vitest";
import type { Host } from "../../../host/host.ts";
import type { TraceEvent } from "../../../host/trace.ts";
import { createOperationWatch } from "../../../topologies/operations/watch-operation.ts";

test("misnamed fields of an operation are traced once, and a design's own optional fields never", () => {
  const traced: unknown[] = [];
  const recorder = { trace: (event: TraceEvent) => traced.push(event["field"]) };
  const operation = createOperationWatch({ recorder } as unknown as Host)({ op: "write", key: "k", value: "v" });
  for (const field of ["version", "epoch", "hop", "keys", "type", "val", "val"]) Reflect.get(operation, field);
  expect(traced).toEqual(["type", "val"]);
});
