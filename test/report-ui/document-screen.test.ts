import { h } from "preact";
import { expect, test } from "vitest";
import { ComparisonScreen } from "../../report-ui/comparison/comparison-screen.tsx";
import { DocumentScreen } from "../../report-ui/document/document-screen.tsx";
import { claimAddress } from "../../report-ui/shell/links.ts";
import { english } from "../../report/messages/english.ts";
import { draw } from "./support/drawn.ts";

const page = draw(h(DocumentScreen, { report: undefined }), claimAddress("RA-2"));

test("the address of a claim marks it, and it leads with its correction and its proof", () => {
  const [claim, ...others] = page.all(".asked");
  expect(others).toEqual([]);
  expect(claim?.all("h3")[0]?.text).toBe(english["correction-RA-2"]);
  expect(claim?.all(".claim-id")[0]?.attributes.get("href")).toBe(claimAddress("RA-2"));
  expect(claim?.all(".claim-proof")[0]?.all("a")[0]?.attributes.get("href")).toMatch(/^#m\d+\/.*\/raft:/);
});

test("every claim with a verdict names its evidence, and each that does not hold is corrected", () => {
  const having = (...verdicts: string[]) =>
    page.all(".claim").filter((claim) => verdicts.includes(claim.all("b")[0]?.text ?? ""));
  const lacking = (part: string, ...verdicts: string[]) =>
    having(...verdicts).flatMap((claim) => (claim.all(part).length > 0 ? [] : [claim.attributes.get("id")]));
  expect(having("refuted").length).toBeGreaterThan(0);
  expect(lacking(".claim-proof", "confirmed", "qualified", "refuted")).toEqual([]);
  expect(lacking(".claim-original", "qualified", "refuted")).toEqual([]);
});

test("evidence that is a figure opens the runs of that figure", () => {
  const links = page.all("a").map((link) => link.attributes.get("href") ?? "");
  const address = links.find((link) => link.startsWith("#comparison?")) ?? "";
  const [runs] = draw(h(ComparisonScreen, { report: undefined }), address).all(".figure-runs");
  expect(runs?.text).toContain(`--measure ${new URLSearchParams(address).get("design")}`);
  expect(runs?.text).toContain("seed 1: ");
});
