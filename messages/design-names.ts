import { isMessageId } from "../messages/english.ts";
import { say, type Language } from "../messages/render.ts";
import { familyOf } from "../topologies/families.ts";

/** Names the design of a topology in the reader's words: "WAL streaming". A user's own design keeps its id. */
export function designName(topology: string, language: Language): string {
  return nameOr(`design-name-${familyOf(topology)}`, topology, language);
}

/** Names the mode of a topology in the reader's words: "semi-synchronous". Undefined if it has no such name. */
export function modeName(topology: string, language: Language): string | undefined {
  const id = `mode-name-${topology}`;
  return isMessageId(id) ? say(language, id) : undefined;
}

/** Names a design with its mode: "Raft (lease reads)". A topology without such a name keeps its id. */
export function fullName(topology: string, language: Language): string {
  const [design, mode] = [designName(topology, language), modeName(topology, language)];
  if (mode !== undefined) return say(language, "headline-mode", { design, mode });
  return topology === familyOf(topology) ? design : topology;
}

function nameOr(id: string, otherwise: string, language: Language): string {
  return isMessageId(id) ? say(language, id) : otherwise;
}
