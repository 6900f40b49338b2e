/** Replaces the real names of clients, keys and values in a sentence with a story's short names, as in "Alice writes x = 1". */
import type { Message } from "../../../host/text/message.ts";
import { isMessageId } from "../../../messages/english.ts";
import { rankEpoch } from "../../facts/leaders.ts";
import type { PlainName, Story } from "../story.ts";

export type Naming = Partial<Pick<Story, "names" | "epochs" | "finding" | "explained">>;

/** The parameters that can name a client. Elsewhere, "writer-1" is the first value of the client "writer". */
const OF_CLIENTS = /(^|\.)(host|client|from|to|peer|\w+Name)$/;
export const OF_EPOCHS = /(^|\.)epoch$/;
/** The parameters that contain prose, quotations or fixed words. A word such as "a" in them must not be renamed as a key. */
const OF_PROSE =
  /(^|\.)(op|code|role|fault|decision|outcome|error|reason|invariant|assertion|statement|details|place|task|line|panic|frames|exchange|returned|path|former)$/;

/** Returns what a story calls a machine. */
export function plainHost(naming: Naming, host: string): string {
  return plainName(naming, host, "client");
}

/** @param of by default a key or a value. A name that is both is then left as it is. */
export function plainName({ names = [] }: Naming, name: string, of?: PlainName["of"]): string {
  const [found, other] = names.filter((each) => each.real === name && (of ? each.of === of : each.of !== "client"));
  return found === undefined || other !== undefined ? name : found.plain;
}

/** Renames the keys and values in text that a design or a checker has put together. */
export function plainQuotation(naming: Naming, text: string): string {
  return renameWords(text, (each) => plainName(naming, each));
}

function renameWords(text: string, rename: (name: string) => string): string {
  return rename(text) === text ? text.replaceAll(/[^\s,="'()[\]{}:+]+/g, rename) : rename(text);
}

/** Renames the parameters of a message that is no fact, such as that of a trace event or of a checker. */
export function plainMessage(naming: Naming, { id, params }: Message): Message {
  const { names, epochs } = naming;
  if (names === undefined && epochs === undefined) return { id, params };
  const plain = Object.entries(params).map(([param, value]) => {
    if (typeof value === "number") return [param, OF_EPOCHS.test(param) ? rankEpoch(value, epochs) : value] as const;
    if (OF_PROSE.test(param) || isMessageId(value)) return [param, value] as const;
    const of = OF_CLIENTS.test(param) ? "client" : (["key", "value"] as const).find((each) => param.endsWith(each));
    return [param, renameWords(value, (each) => plainName(naming, each, of))] as const;
  });
  return { id, params: Object.fromEntries<string | number>(plain) };
}
