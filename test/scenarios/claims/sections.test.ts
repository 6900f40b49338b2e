import { expect, test } from "vitest";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { documentSections } from "../../../scenarios/claims/sections.ts";
import { render } from "../../../messages/render.ts";

test("every claim belongs to one section of the document, and every section has a title in both languages", () => {
  const placed = documentSections.flatMap(({ claims }) => claims);
  expect([...placed].sort()).toEqual([...ledger.keys()].sort());
  for (const { id, title } of documentSections) {
    const [english, chinese] = (["en", "zh-CN"] as const).map((language) =>
      render({ id: `section-${id}`, params: {} }, language),
    );
    expect(english).not.toMatch(/section-|\p{Script=Han}/u);
    expect(chinese, title).toBe(title);
  }
});
