import { expect, test } from "vitest";
import { toHalfWidth } from "../../../host/text/full-width.ts";

test("what a Chinese keyboard types becomes ASCII, but an exponent stays", () => {
  expect(toHalfWidth("【１。５\u3000ｍｓ，10²】")).toBe("[1.5 ms,10²]");
});
