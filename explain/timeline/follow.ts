import { printable } from "../../messages/printable.ts";
import { render } from "../../messages/render.ts";
import { eventField } from "../../runs/events.ts";
import { baseName } from "../contents/formats/files.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import { plainMessage } from "../story/words/plain-names.ts";
import { listParts } from "../story/fact.ts";
import { findRowOfStep } from "../story/steps/step-row.ts";
import { chosenSteps, decisiveStep } from "../story/story.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { nameMessageOf } from "../wording/message-name.ts";
import { filesIn, fullFileName, keysIn, writesIn } from "./mentions.ts";
import { parseQuery, type Query, type Token } from "./query.ts";
import type { Followable } from "./sequence.ts";

const KINDS = ["write", "key", "file", "node", "message"] as const;

/** A snapshot or a table may carry hundreds of writes, which no menu can offer. */
const MAX_OFFERED = 4;

/** What a reader has asked to follow. */
export interface FollowTarget {
  readonly followed: Followable | undefined;
  /** The query with the run's own names. */
  readonly query: Query;
  /** The run's own name of the one thing that is followed: "k10=scattered-8". It is "" for a search. */
  readonly real: string;
  /** The whole search, if it may be a part of a sentence. Its words would otherwise count as machines, keys or fields. */
  readonly phrase?: string | undefined;
}

/** Translates between the things of a run and the queries that follow them. */
export class Followables {
  private readonly run: IndexedRun;
  private readonly keys = new Set<string>();
  private readonly files = new Set<string>();
  private readonly hosts = new Set<string>();
  /** The key to which each value was written. */
  private readonly values = new Map<string, string>();

  constructor(run: IndexedRun) {
    this.run = run;
    for (const record of run.records) {
      const { host, data } = record;
      this.hosts.add(host);
      if (data.kind.startsWith("file-")) for (const file of filesIn(run, record)) this.files.add(file);
      if (data.kind !== "client-invoked") continue;
      for (const key of keysIn(run, record)) this.keys.add(key);
      for (const { key, value } of writesIn(run, record)) if (value !== null) this.values.set(value, key);
    }
  }

  /** Reads a query. A word that names a machine, key, value or file, in the run or in its story, follows that thing. */
  resolve(text: string): FollowTarget {
    const parsed = parseQuery(this.joinWords(text.trim()));
    const query = { ...parsed, tokens: parsed.tokens.map((token) => this.withRealNames(this.withField(token))) };
    const [token, ...others] = query.tokens;
    if (token === undefined) return { followed: undefined, query, real: "" };
    const [real = "", ...alternatives] = token.values;
    const kind = KINDS.find((each) => each === token.field);
    const isOne =
      others.length + alternatives.length === 0 && !token.negated && token.comparison === ":" && !real.includes("*");
    if (kind !== undefined && isOne) return { followed: this.name(kind, real), query, real };
    const phrase = parsed.tokens.some(({ field }) => field === undefined) ? text.trim() : undefined;
    return { followed: { kind: "search", query: text, name: printable(text) }, query, real: "", phrase };
  }

  /** Returns the write, file or key that the story is about. */
  ofStory(): Followable | undefined {
    const { run } = this;
    const { story } = run.source;
    if (story === undefined) return undefined;
    if (story.copies !== undefined) return this.name("write", nameWrite(story.copies));
    const parts = listParts(story.why);
    const decisive = run.records[decisiveStep(story)?.record ?? -1];
    const file = parts.find((part) => "file" in part)?.file ?? (decisive && eventField(decisive.data, "file"));
    if (typeof file === "string" && this.files.has(baseName(file))) return this.name("file", baseName(file));
    const told = chosenSteps(story).flatMap((step) => run.records[findRowOfStep(step, run.records)] ?? []);
    const changes = told.filter(({ data }) => data.kind === "client-answered" && eventField(data, "op") !== "read");
    const writes = changes.flatMap((record) => writesIn(run, record)).filter(({ key }) => story.keys.includes(key));
    const write =
      writes.findLast(({ value }) => parts.some((part) => "value" in part && part.value === value)) ?? writes.at(-1);
    if (write !== undefined) return this.name("write", nameWrite(write));
    return story.keys[0] === undefined ? undefined : this.name("key", story.keys[0]);
  }

  /** Returns the things of the story, and the nodes. */
  suggest(): Followable[] {
    const { story, machines } = this.run.source;
    const all = [
      ...[this.ofStory() ?? []].flat(),
      ...(story?.keys ?? [...this.keys]).slice(0, MAX_OFFERED).map((key) => this.name("key", key)),
      ...(story?.machines ?? machines.nodes).map((host) => this.name("node", host)),
    ];
    return [...new Map(all.map((each) => [each.query, each])).values()];
  }

  ofRecord(index: number): Followable[] {
    const { run } = this;
    const record = run.at(index);
    const message = run.messages.byRecord[index];
    const offer = (kind: (typeof KINDS)[number], names: readonly string[]): Followable[] =>
      [...new Set(names)]
        .filter((name) => name !== "" && !name.includes('"'))
        .slice(0, MAX_OFFERED)
        .map((name) => this.name(kind, name));
    return [
      ...offer("write", writesIn(run, record).map(nameWrite)),
      ...offer(
        "key",
        keysIn(run, record).filter((key) => this.keys.has(key)),
      ),
      ...offer("file", filesIn(run, record)),
      ...offer("message", message === undefined ? [] : [String(message.sent)]),
      ...offer("node", message === undefined ? [record.host] : [message.from, message.to]),
    ];
  }

  /** A query has the run's own names, because each story of a run gives other things the names "x" and "Alice". */
  private name(kind: (typeof KINDS)[number], real: string): Followable {
    const query = /[\s,]/.test(real) ? `${kind}:"${real}"` : `${kind}:${real}`;
    return { kind, query, name: printable(this.plainNameOf(kind, real)) };
  }

  private plainNameOf(kind: (typeof KINDS)[number], real: string): string {
    const { run } = this;
    switch (kind) {
      case "write": {
        const { key, value } = parseWrite(real);
        return `${run.plainName("key", key)} = ${value === null ? "∅" : run.plainName("value", value)}`;
      }
      case "key":
        return run.plainName("key", real);
      case "node":
        return run.plainName("client", real);
      case "file":
        return run.withPlainFiles(real);
      case "message": {
        const message = run.messages.byRecord[Number(real)];
        return message === undefined
          ? real
          : render(plainMessage(run.source.story ?? {}, nameMessageOf(run.at(message.sent).data)));
      }
    }
  }

  /** People also type what the screen shows: "write x = 1" or "file 6.sst". */
  private joinWords(text: string): string {
    const [, key, value] = /^(?:write[ :] *)?([^\s=:<>"]+) *= *(\S*)$/i.exec(text) ?? [];
    if (key !== undefined && this.keys.has(this.run.realName("key", key))) return `write:${key}=${value}`;
    const [, kind, word = ""] = /^(key|file|node) +(\S+)$/.exec(text) ?? [];
    return kind !== undefined && this.fieldOf(word) === kind ? `${kind}:${word}` : text;
  }

  private fieldOf(word: string): Token["field"] {
    const { run } = this;
    if (this.hosts.has(run.realName("client", word))) return "node";
    if (this.keys.has(run.realName("key", word))) return "key";
    if (this.files.has(word) || this.files.has(fullFileName(word))) return "file";
    if (this.values.has(run.realName("value", word))) return "write";
    return word.includes("=") && this.keys.has(run.realName("key", parseWrite(word).key)) ? "write" : undefined;
  }

  private withField(token: Token): Token {
    return { ...token, field: token.field ?? this.fieldOf(token.values[0] ?? "") };
  }

  private withRealNames(token: Token): Token {
    return { ...token, values: token.values.map((value) => this.realNameOf(token.field, value)) };
  }

  private realNameOf(field: Token["field"], name: string): string {
    const { run } = this;
    if (field === "node" || field === "from" || field === "to") return run.realName("client", name);
    if (field === "key" || field === "value") return run.realName(field, name);
    if (field === "file") return [baseName(name), fullFileName(name)].find((each) => this.files.has(each)) ?? name;
    if (field !== "write") return name;
    if (!name.includes("=")) {
      const value = run.realName("value", name);
      const key = this.values.get(value);
      return key === undefined ? `${run.realName("key", name)}=*` : nameWrite({ key, value });
    }
    const { key, value } = parseWrite(name);
    return nameWrite({ key: run.realName("key", key), value: value && run.realName("value", value) });
  }
}

/** A deletion has nothing after the sign. */
export function nameWrite({ key, value }: Pair): string {
  return `${key}=${value ?? ""}`;
}

export function parseWrite(name: string): Pair {
  const [key = "", ...rest] = name.split("=");
  const value = rest.join("=");
  return { key, value: value === "" || value === "∅" ? null : value };
}
