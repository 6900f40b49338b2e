/** Turns into sentences the facts about files that a user's code writes itself, such as a write that was acknowledged before its fsync. */
import { messageOf } from "../../wording/record-message.ts";
import type { Damage, Experiment, FileFact, Unsynced } from "../files/facts.ts";
import { join, phrase, type Part, type Wordings } from "./phrase.ts";
import { withMountedPaths } from "../../facts/mounted-path.ts";

export const FILE_WORDINGS: Wordings<FileFact> = {
  "gave-up": (fact) => phrase(`gave-up-${fact.how}`, fact),
  unsynced: wordUnsynced,
  experiment: wordExperiment,
  damage: wordDamage,
  "ended-after-call": (fact) =>
    join("sentences", [phrase("ended-after-call", fact), fact.left && phrase(`left-${fact.left}`, fact)]),
  "proven-loss": ({ loss, proof }) => join("sentences", [loss, proof]),
  "files-lost": ({ host, losses, more: count, mountPoint = "/" }) => {
    const more = count > 0 ? phrase("losses-more", { count }) : undefined;
    const listed = losses.map(({ data }) => messageOf(withMountedPaths(data, mountPoint)));
    return phrase("losses", { host, losses: join("clauses", [...listed, more]) });
  },
  "folder-removed": (fact) => phrase(fact.hadChange ? "folder-removed" : "folder-removed-after-error", fact),
};

/** Says first what the node had not synced, and then what came of that. */
function wordUnsynced(fact: Unsynced): Part {
  const { call, folder, sync, reliance, torn, isWrittenBehind } = fact;
  const behind = isWrittenBehind ? phrase("written-behind") : undefined;
  if (torn !== undefined) {
    const order = torn > 1 ? phrase("torn-in-any-order", { count: torn }) : undefined;
    return phrase("torn", { ...fact, order, behind });
  }
  const target = phrase(folder === undefined ? "target-file" : "target-folder");
  // No sync can repair calls that come in the wrong order, so none is called missing.
  const isOutOfOrder = reliance?.how === "gave-up-first" && sync.how === "none";
  const mistake = join("clauses", [
    phrase(`relied-${reliance?.how ?? "not"}`, { ...reliance, undone: phrase(`undone-${call}`) }),
    isOutOfOrder ? undefined : phrase(`sync-${sync.how}`, { ...sync, target }),
  ]);
  const result = phrase(sync.how === "dropped" ? "undid-sync" : folder === undefined ? "undid-data" : "undid-name");
  return phrase("unsynced", {
    ...fact,
    mistake,
    result,
    recovery: reliance ? undefined : phrase("not-coped", { behind }),
  });
}

function wordExperiment({ outcome, spared = [] }: Experiment): Part {
  const parts = spared.map(({ of, path, host }) => {
    const kept = phrase(`spared-${of}`, { path });
    return host === undefined ? kept : phrase("experiment-on", { host, spared: kept });
  });
  const all =
    parts.length === 0 ? undefined : parts.reduceRight((rest, one) => phrase("experiment-and", { one, rest }));
  return phrase(`experiment-${outcome}`, { spared: all });
}

function wordDamage(fact: Damage): Part {
  if (fact.how === "given-up")
    return join("sentences", [
      phrase(fact.wasOverlooked ? "damage-given-up-after-start" : "damage-given-up", fact),
      fact.olderIn === undefined ? undefined : phrase("damage-older-kept", fact),
    ]);
  if (fact.how !== "unwritten") return phrase(`damage-${fact.how}`, fact);
  const evidence = phrase(fact.isCertain ? "damage-no-call" : "damage-no-bytes");
  return join("sentences", [
    phrase(fact.isAcknowledged ? "damage-acknowledged-unwritten" : "damage-unwritten", { ...fact, evidence }),
    fact.error && phrase("damage-error-before", fact.error),
  ]);
}
