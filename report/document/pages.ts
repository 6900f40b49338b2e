import { plantedDesignBugs } from "../../scenarios/bugs/catalogue.ts";
import { MECHANISMS, type FamilyWithMechanisms, type Mechanism } from "../../scenarios/bugs/mechanisms.ts";
import type { RecordedClaims } from "../../scenarios/claims/expected-outcomes.ts";
import { ledger } from "../../scenarios/claims/ledger.ts";
import { savedJudgement } from "../judge-claims.ts";
import { bugTitle } from "../../messages/bugs.ts";
import { isMessageId } from "../../messages/english.ts";
import { languages, say, type Language } from "../../messages/render.ts";
import { claimList } from "./claim-list.ts";
import { writeConclusions } from "./conclusions.ts";
import { quoting } from "./quoted-figures.ts";

/** A page of the documentation that is generated, as a whole or in parts. */
export interface GeneratedPage {
  readonly path: string;
  /**
   * @param read returns the page as it is now
   * @param records default: those that this build ships
   */
  readonly write: (read: () => string, records?: RecordedClaims) => string;
}

/** Read by tooling/site/.vitepress/config.js. */
const NOT_SEARCHED = "<!-- not searched: on the site, these sections would crowd out the manual -->";

export const GENERATED_PAGES: readonly GeneratedPage[] = languages.flatMap((language): GeneratedPage[] => {
  const pathOf = (name: string): string => `docs/${fileOf(name, language)}`;
  return [
    {
      path: pathOf("claim-list"),
      write: (_, records) =>
        `${NOT_SEARCHED}\n\n${claimList([...ledger.values()], (claim) => savedJudgement(claim, records), language)}`,
    },
    { path: pathOf("conclusions"), write: (read) => withParts(read(), language) },
  ];
});

function fileOf(name: string, language: Language): string {
  return language === "en" ? `${name}.md` : `${name}.${language}.md`;
}

/**
 * Replaces what stands between `<!-- generated: NAME -->` and `<!-- end -->`. The rest of a page is written by hand.
 */
function withParts(page: string, language: Language): string {
  return page.replaceAll(
    /<!-- generated: ([\w -]+) -->.*?<!-- end -->/gs,
    (_, name: string) => `<!-- generated: ${name} -->\n\n${partNamed(name, language)}\n\n<!-- end -->`,
  );
}

/** @param name "conclusions", "checklist DESIGN", "library", or a message that quotes figures */
function partNamed(name: string, language: Language): string {
  const [kind, design] = name.split(" ");
  if (name === "conclusions") return writeConclusions(language, fileOf("claim-list", language));
  if (isMessageId(name)) return quoting(name, language);
  if (kind !== "checklist" && kind !== "library") throw new Error(`The generated part "${name}" has no text.`);
  const mechanisms: readonly Mechanism[] = MECHANISMS[design as FamilyWithMechanisms];
  const listed = mechanisms.filter(({ bugs, library = false }) => bugs.length > 0 && library === (kind === "library"));
  return [say(language, "checklist-head"), "| --- | --- | --- |", ...listed.map((each) => rowOf(each, language))].join(
    "\n",
  );
}

function rowOf({ id, bugs: [bug = ""] }: Mechanism, language: Language): string {
  const without = bugTitle(bug, plantedDesignBugs.get(bug)?.title ?? "", language);
  return `| ${say(language, `mechanism-${id}`)} | ${without} | \`${bug}\` |`;
}
