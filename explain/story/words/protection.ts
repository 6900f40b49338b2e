/** Turns into sentences the facts about how a design protected its data, about files of a shared disk, and about a missing failover. */
import type { Acknowledged, ProtectionFact, Safeguard } from "../protection/facts.ts";
import { phrase, type Phrase, type Wordings } from "./phrase.ts";

export const PROTECTION_WORDINGS: Wordings<ProtectionFact> = {
  kept: (fact) => {
    if (fact.isUploaded) return phrase("kept-by-upload", { successor: fact.writer, ...fact });
    if (fact.how !== "taken-over" || fact.promise === undefined) return phrase(`kept-${fact.how}`, fact);
    return phrase("kept-by-copy", { ...fact, holders: fact.promise.holders });
  },
  "table-kept": (fact) => phrase(`table-kept-by-${fact.by}`, fact),
  "table-changed": (fact) => phrase(`table-${fact.how}`, fact),
  "read-held-back": (fact) => phrase("read-held-back", { ...fact, result: phrase(`held-back-${fact.how}`) }),
  "write-held-back": ({ reach, ...fact }) =>
    reach === undefined
      ? phrase("write-held-back", fact)
      : phrase("write-held-back-copies", { ...fact, ...reach, hosts: reach.unreached, copies: reach.holders.length }),
  acknowledged: (fact) =>
    phrase(fact.isUploaded ? "acknowledged-upload" : "acknowledged", { ...fact, share: wordShare(fact) }),
  "file-gone": (fact) => phrase(`why-${fact.how}`, fact),
  "unseen-write": (fact) => phrase(`why-${fact.how}`, fact),
  "no-failover": (fact) => phrase(`why-${fact.how}`, fact),
  "second-writer": (fact) =>
    phrase(fact.manifest === undefined ? "why-foreign-deletion" : "why-foreign-manifest", fact),
};

/** Says which share of all nodes had synced a write. */
export function wordShare({ holders: { length: synced }, nodes }: Acknowledged): Phrase {
  return phrase(2 * synced <= nodes ? "share" : nodes === 1 ? "share-single" : "share-majority", { synced, nodes });
}

export function titleOfSafeguard(why: Safeguard): Phrase {
  switch (why.kind) {
    case "kept":
      return phrase(`title-kept-${why.how === "replayed" ? "restarted" : why.how}`);
    case "table-kept":
      if (why.isOfOldManifest) return phrase("title-kept-old-manifest");
      return phrase(why.by === "lease" ? "title-kept-leased" : "title-kept-table");
    case "write-held-back":
      return phrase(why.reach === undefined ? "title-leader-cut-off" : "title-write-held-back");
    case "read-held-back":
      return phrase(why.isDeposed ? "title-deposed-held-back" : "title-read-held-back");
  }
}

export const OLD_MANIFEST_TITLE = phrase("title-old-manifest");
