import { expect, test } from "vitest";
import { copyOfBytes } from "../../host/slab.ts";

test.each([4, 100, 2000])("a copy of %i bytes of a Buffer does not change with it", (length) => {
  const source = Buffer.alloc(length, 1);
  const copy = copyOfBytes(source, 0, length);
  source.fill(2);
  expect([...copy]).toEqual(Array.from({ length }, () => 1));
});
