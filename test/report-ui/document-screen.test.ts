import { h } from "preact";
import { expect, test } from "vitest";
import { FiguresScreen } from "../../report-ui/comparison/figures-screen.tsx";
import { DocumentScreen } from "../../report-ui/document/document-screen.tsx";
import { claimAddress, findMarkedDesign } from "../../report-ui/shell/links.ts";
import { parseRoute } from "../../report-ui/shell/route.ts";
import { RECORDED_REPAIRS } from "../../report/document/recorded-variants.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { documentAnswers } from "../../report/document/answers.ts";
import { claimsShownBy } from "../../report/document/claim-lead.ts";
import { documentClaims } from "../../report/document/document-claims.ts";
import { CONCLUSIONS } from "../../report/document/conclusions.ts";
import { english } from "../../messages/english.ts";
import { measureNamed } from "../../explain/story/topic.ts";
import { parseMomentCode } from "../../explain/timeline/moment-code.ts";
import { draw } from "./support/drawn.ts";

const open = (address: string) => draw(h(DocumentScreen, { report: undefined }), address);
const page = open(claimAddress("RA-2"));
const claims = page
  .all(".claim")
  .filter((claim) => ["confirmed", "qualified", "refuted"].includes(claim.all("b")[0].text));

test(
  "the page says that its verdicts were recorded, and then gives each conclusion its correction and its run",
  { tags: ["slow"] },
  () => {
    const first = open("#document");
    const conclusions = first.all(".conclusion");
    expect(conclusions).toHaveLength(5);
    expect(first.text.split(conclusions[0].text)[0]).toContain(english["document-not-judged"]);
    for (const [place, { id, run, shows }] of CONCLUSIONS.entries()) {
      const conclusion = conclusions[place];
      expect(conclusion.all("q")[0].text).not.toBe("");
      expect(conclusion.all(".is-correction")[0].text).toContain(
        english[`review-correction-${id}`].split("`").at(-1)?.trim(),
      );
      expect(parseMomentCode(conclusion.all("a")[0].attributes.get("href") ?? "")).toMatchObject({
        ...run,
        finding: shows,
      });
    }
  },
);

test("each needed repair leads to the row without it", { tags: ["slow"] }, () => {
  const links = page.all(".needed-repairs")[0].all("a");
  expect(links.length).toBeGreaterThan(0);
  expect(links.map(({ attributes }) => parseRoute(attributes.get("href")))).toEqual(
    RECORDED_REPAIRS.sets.map(({ variant }) => ({ at: "comparison", settings: { "what-if": variant } })),
  );
});

test("sharding by hash stands beside sharding by ranges, each with its cells and figures", { tags: ["slow"] }, () => {
  const rows = page.all(".document-placements")[0].all("tbody")[0].all("tr");
  expect(rows.map(({ attributes }) => attributes.get("data-topology").includes("ranges"))).toEqual([false, true, true]);
  for (const row of rows) {
    expect(row.all("a").filter(({ attributes }) => attributes.has("href"))).toHaveLength(HAZARDS.length);
    for (const { text } of row.all(".hazards-figure")) expect(text).toMatch(/\d/);
  }
});

test("the page begins with the answers that the terminal gives", { tags: ["slow"] }, () => {
  const answers = documentAnswers(SHIPPED["one-rack"], "en").map(({ question, answer }) => question + answer);
  expect(answers).toHaveLength(2);
  expect(
    page
      .all("section")
      .slice(0, 2)
      .map((section) => section.all("h2")[0].text + section.all("p")[0].text),
  ).toEqual(answers);
});

test("the parts of the document follow in its order, each with its claims and the counts of their verdicts", () => {
  const sections = documentClaims({ claims: [] });
  const parts = page.all(".document-part");
  expect(parts.map(({ attributes }) => attributes.get("data-section"))).toEqual(sections.map(({ id }) => id));
  for (const [place, { items }] of sections.entries()) {
    const drawn = parts[place].all(".claim").map(({ attributes }) => attributes.get("data-claim"));
    expect(drawn).toEqual(items.map(({ claim }) => claim.id));
    const counted = parts[place]
      .all(".document-verdicts")[0]
      .all("span")
      .flatMap(({ attributes, text }) => Array<string>(Number(/\d+/.exec(text)[0])).fill(attributes.get("class")));
    expect(counted.sort()).toEqual(items.map(({ verdict }) => `claim-${verdict}`).sort());
  }
});

test("each of the six problems and three plans has a verdict outside its fold", () => {
  expect(page.all(".document-part").flatMap((part) => part.all("summary")[0].all(".part-verdict"))).toHaveLength(9);
});

test.each(["SD-13", "SD-14", "SD-15", "SD-17", "SD-19"])("%s leads to a figure, or to the story of a metric", (id) => {
  const claim = page.all(".claim").find(({ attributes }) => attributes.get("data-claim") === id);
  const address = claim.all(".claim-proof")[0].all("a")[0].attributes.get("href");
  const route = parseRoute(address);
  expect(
    route.at === "figures" ? route.settings.system : measureNamed({ findings: [] }, parseMomentCode(address).finding),
  ).toBeDefined();
});

test("an address marks the part that it names", { tags: ["slow"] }, () => {
  expect(open("#document?section=table").all(".asked-part")[0].text).toContain(english["claim-T-raft-use"]);
});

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
    having(...verdicts).flatMap((claim) => (claim.all(part).length > 0 ? [] : [claim.attributes.get("data-claim")]));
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
  const settings = Object.fromEntries(new URLSearchParams(address));
  expect(runs?.text).toContain(`--measure ${settings.design ?? findMarkedDesign(settings)}`);
  expect(runs?.text).toContain("seed 1: ");
});
