// @module-tag slow
import { join } from "node:path";
import { build } from "rolldown";
import { expect, test } from "vitest";
import { chinese } from "../../messages/chinese.ts";
import { COMPRESS_CHINESE } from "../../tooling/compress-chinese.js";

test("the bundled Chinese catalogue is compressed, and has the texts of its sources", async () => {
  const input = join(import.meta.dirname, "../../messages/chinese.ts");
  const { output } = await build({ input, plugins: [COMPRESS_CHINESE], platform: "browser", write: false });
  const [{ code }] = output;
  const bundled = (await import(`data:text/javascript;base64,${Buffer.from(code).toString("base64")}`)) as {
    chinese: Record<string, string>;
  };
  expect(Object.fromEntries(Object.keys(chinese).map((id) => [id, bundled.chinese[id]]))).toEqual(chinese);
  expect(code).not.toContain(chinese["page-missing"]);
  expect(code.match(/"page-missing"/g)).toHaveLength(1);
});
