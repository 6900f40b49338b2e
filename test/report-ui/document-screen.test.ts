import { h } from "preact";
import { expect, test } from "vitest";
import { FiguresScreen } from "../../report-ui/comparison/figures-screen.tsx";
import { DocumentScreen } from "../../report-ui/document/document-screen.tsx";
import { claimAddress } from "../../report-ui/shell/links.ts";
import { claimsShownBy } from "../../report/document/claim-lead.ts";
import { documentClaims } from "../../report/document/document-claims.ts";
import { english } from "../../messages/english.ts";
import { parseMomentCode } from "../../explain/timeline/moment-code.ts";
import { draw } from "./support/drawn.ts";

const open = (address: string) => draw(h(DocumentScreen, { report: undefined }), address);
const page = open(claimAddress("RA-2"));
const claims = [page, open("#document?verdict=confirmed")].flatMap((each) => each.all(".claim"));

test(
  "only refuted and qualified claims are shown, unless the address names another claim or its section",
  { tags: ["slow"] },
  () => {
    expect(new Set(page.all("b").map(({ text }) => text))).toEqual(new Set(["refuted", "qualified"]));
    expect(open(claimAddress("RA-9")).all(".asked")[0]?.text).toMatch(/^confirmed/);
    expect(open("#document?section=table").text).toContain(english["claim-T-raft-use"]);
  },
);

test("the address of a claim marks it, and its verdict stands beside what the document said", () => {
  const [claim, ...others] = page.all(".asked");
  expect(others).toEqual([]);
  expect(claim?.all("h3")[0]?.text).toBe(`refuted · ${english["claim-RA-2"]}`);
  expect(claim?.all(".claim-lead")[0]?.text).toContain(english["correction-RA-2"]);
  expect(claim?.all(".claim-id")[0]?.attributes.get("href")).toBe(claimAddress("RA-2"));
  expect(claim?.all(".claim-proof")[0]?.all("a")[0]?.attributes.get("href")).toMatch(/^#m\d+\/.*\/raft:/);
});

test("every claim with a verdict names its evidence, and each that does not hold is corrected", () => {
  const having = (...verdicts: string[]) => claims.filter((claim) => verdicts.includes(claim.all("b")[0]?.text ?? ""));
  const lacking = (part: string, ...verdicts: string[]) =>
    having(...verdicts).flatMap((claim) => (claim.all(part).length > 0 ? [] : [claim.attributes.get("id")]));
  expect(having("refuted").length).toBeGreaterThan(0);
  expect(claims.filter((claim) => claim.all("li").length + claim.all(".claim-proof")[0].all("a").length === 0)).toEqual(
    [],
  );
  expect(lacking(".claim-lead", "qualified", "refuted")).toEqual([]);
});

test("every link to watch evidence names its claim, and so does the run that it opens", () => {
  const items = documentClaims({ claims: [] }).flatMap((section) => section.items);
  const watched = claims.flatMap((claim) => {
    const link = claim.all(".claim-proof")[0]?.all("a")[0];
    const address = link?.attributes.get("href") ?? "";
    return address.startsWith("#m1/")
      ? [{ id: claim.all(".claim-id")[0].text, text: link.text, run: parseMomentCode(address) }]
      : [];
  });
  expect(watched.length).toBeGreaterThan(10);
  for (const { id, text, run } of watched) {
    expect(text).toContain(id);
    expect(claimsShownBy(items, run, run.finding).map(({ claim }) => claim.id)).toContain(id);
    expect(claimsShownBy(items, { ...run, seed: run.seed + 1000 }, run.finding)).toEqual([]);
  }
});

test("evidence that is a figure opens the runs of that figure", { tags: ["slow"] }, () => {
  const links = claims.flatMap((claim) => claim.all("a")).map((link) => link.attributes.get("href") ?? "");
  const address = links.find((link) => link.startsWith("#figures?")) ?? "";
  const [runs] = draw(h(FiguresScreen, { report: undefined }), address).all(".figure-runs");
  expect(runs?.text).toContain(`--measure ${new URLSearchParams(address).get("design")}`);
  expect(runs?.text).toContain("seed 1: ");
});
