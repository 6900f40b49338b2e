/** Turns into sentences the facts about which nodes had a copy of a change, and about why an answer lacks that change. */
import { isService } from "../../facts/traffic.ts";
import type { FactOf } from "../fact.ts";
import type { CopyFact, Holders, Lead, TookOver, Wrote } from "../missed/facts.ts";
import { join, phrase, type Part, type Wordings } from "./phrase.ts";
import { isHeld, isLacked } from "../missed/holdings.ts";

export const COPY_WORDINGS: Wordings<CopyFact> = {
  lead: wordLead,
  "took-over": wordTakeover,
  wrote: (fact) => wordWrite(fact),
  heard: (fact) => {
    if (fact.senders.length === 0) return phrase("copies-heard-nobody", fact);
    return phrase((fact.age ?? 0) > 0 ? "copies-heard-earlier" : "copies-heard", fact);
  },
  "has-copy": wordCopy,
  "wrote-copy": ({ syncedAfter: age, ...fact }) =>
    phrase(age === undefined ? "cluster-writes" : age === 0 ? "cluster-writes-synced" : "cluster-writes-and-syncs", {
      ...fact,
      age,
    }),
  lost: (fact) => phrase(`copies-lost-${fact.how}`, fact),
  replied: (fact) => phrase(fact.early ? `cluster-replies-${fact.early}` : "cluster-replies", fact),
  stopped: (fact) => phrase(`message-${fact.bearing}`, { ...fact, key: fact.change.key }),
  had: ({ hosts, state, isDown }) => {
    const down = hosts.length > 1 ? "cluster-holders-all-down" : "cluster-holders-down";
    return phrase(isDown ? down : "cluster-holders", { hosts, state: phrase(`cluster-had-${state}`) });
  },
  holders: wordHolders,
  deposed: (fact) => phrase(`cluster-${fact.how}`, { ...fact, act: phrase(`cluster-act-${fact.act}`) }),
  "copies-lost": wordLoss,
  skipped: (fact) => phrase(fact.later ? "cluster-skipped" : "cluster-went-on", fact),
  "shared-epoch": (fact) => join("sentences", [phrase("cluster-both-led", fact), fact.vote]),
  "not-kept": (fact) => phrase(`copies-left-${fact.state}`, fact),
  "older-came": ({ purge, ...fact }) =>
    join("sentences", [
      purge && phrase("cluster-wrote-unasked", { ...purge, key: fact.older.key }),
      phrase(fact.isWritten ? "cluster-older-came-back" : "cluster-older-came-later", fact),
    ]),
  "led-without": (fact) => phrase(fact.isBeforePromise ? "had-led-without" : "led-without", fact),
  "shown-without": (fact) =>
    join("sentences", [fact.asked ? phrase("read-passed-on", fact) : undefined, wordAnswer(fact)]),
  "out-of-touch": (fact) =>
    join("sentences", [
      phrase("out-of-touch", fact),
      fact.from ? phrase(fact.isPaused ? "last-heard-paused" : "last-heard", fact) : undefined,
    ]),
  "not-caught-up": (fact) => join("sentences", [phrase("not-caught-up", fact), fact.own && phrase("had-own", fact)]),
  "answered-both": ({ host, isRestarted, write }) => {
    if (!isRestarted) return phrase("cluster-supported-both", { host });
    const last = write ? wordWrite(write, "cluster-wrote-last") : phrase("cluster-wrote-nothing", { host });
    return join("sentences", [phrase("cluster-supported-both-restarted", { host }), last]);
  },
  missed: ({ promise, cause, outcome }) => join("sentences", [promise, cause, ...outcome]),
  "old-files": (fact) => phrase(`why-${fact.how}`, fact),
  "wrong-group": (fact) => phrase(`why-${fact.how}`, { ...fact, key: fact.change.key }),
  "two-leaders": (fact) => join("sentences", [phrase("cluster-both-led", fact), ...fact.support]),
  repeated: ({ twice: [first, second], between }) => join("sentences", [first, between, second]),
  "got-twice": (fact) => phrase(fact.from === fact.other ? "got-twice" : "got-from-two", fact),
  "wrote-twice": (fact) => phrase(fact.isAnew ? "wrote-anew" : "wrote-twice", fact),
};

function wordLead({ epoch, isTerm, isPrimary }: Lead): Part {
  if (epoch === undefined) return phrase("cluster-leader");
  if (isPrimary) return phrase("cluster-primary-of", { epoch });
  // Only epochs are shown by their ranks.
  return isTerm ? phrase("cluster-leader-of-term", { term: epoch }) : phrase("cluster-leader-of", { epoch });
}

function wordTakeover(fact: TookOver): Part {
  const { isAgain, lacks, rivals } = fact;
  const takeover = phrase(isAgain ? "cluster-goes-on" : "cluster-takes-over", fact);
  const event = lacks ? phrase("without", { event: takeover, change: lacks }) : takeover;
  return rivals.length > 0 ? phrase("cluster-with-rivals", { event, rivals }) : event;
}

function wordWrite(fact: Wrote, id: "wrote" | "cluster-wrote-last" = "wrote"): Part {
  return phrase(id, { ...fact, stage: phrase(fact.isSynced ? "cluster-write-synced" : "cluster-write-unsynced") });
}

function wordCopy(fact: FactOf<"has-copy">): Part {
  const { host, change, copy, entry = 0, storedAs } = fact;
  if (isService(host)) return phrase("copies-uploaded", { ...fact, entry });
  const inDatabase = storedAs === undefined ? "wal" : storedAs === change.key ? "database" : "own-key";
  const where = phrase(`copies-in-${entry === 0 ? inDatabase : "log"}`, { name: storedAs });
  const id = entry > 0 && storedAs !== undefined ? "copies-applied" : "copies-has";
  return phrase(id, { ...fact, where, state: phrase(`copies-state-${copy}`) });
}

function wordHolders(fact: Holders): Part {
  if (fact.groups.every(({ state }) => state === "unknown")) return phrase("cluster-holders-unknown", fact);
  return phrase(`cluster-when-${fact.when}`, { ...fact, holders: join("clauses", fact.groups) });
}

function wordLoss(fact: FactOf<"copies-lost">): Part {
  const { how, stage, when } = fact;
  const isCrash = how === "power" || how === "exit" || how === "restart";
  const isStaged = isCrash && (stage === "synced" || stage === "unsynced" || stage === "unwritten");
  const parts = {
    crash: phrase(`cluster-crash-${how}`),
    stage: isStaged ? phrase(`cluster-stage-${stage}`) : undefined,
  };
  return phrase(`cluster-lost-${when}`, { ...fact, ...parts });
}

function wordAnswer({ host, state, isCompared }: FactOf<"shown-without">): Part {
  if (state === "only-logged") return phrase("answered-unapplied", { host });
  const had = { host, state: phrase(`cluster-had-${state}`) };
  if (isCompared) return phrase(isLacked({ host, state }) ? "compared-lacking" : "cluster-compared", had);
  if (state === "ignored") return phrase("cluster-answered", had);
  if (isHeld({ host, state })) return phrase("cluster-answered-despite", had);
  return phrase(isLacked({ host, state }) && state !== "lost" ? "answered-lacking" : "answered-without", had);
}
