import { expect, test } from "vitest";
import { packForPage } from "../../files/pack-for-page.js";
import { unpackText } from "../../report-ui/shell/embedded.ts";

const TEXTS = Array.from({ length: 40 }, (_, count) =>
  Array.from({ length: count * count }, (_, place) => `</template>任期&${place ** 3}`).join(""),
);

test("the page unpacks what was packed", async () => {
  const packed = TEXTS.map(packForPage);
  expect(await Promise.all(packed.map(unpackText))).toEqual(TEXTS);
});

test("a packed text contains nothing that HTML or the page's placeholders would take for their own", () => {
  expect(TEXTS.map(packForPage).join("")).not.toMatch(/[<&}\s]/);
});
