import { UNNAMED } from "../../sim/network/packet.ts";
import type { DesignProfile } from "../profile/design-profile.ts";

/** The kinds of messages that begin the phases of an operation, and all others. Both lists are in the order of first use, and never empty. */
export type MessageKinds = Readonly<Record<"requests" | "replies", readonly string[]>>;

/** If the profile cannot tell requests from replies, as in a real server with unnamed messages, each kind counts as both. */
export function sortMessages({ messages, broadcasts = [] }: DesignProfile): MessageKinds {
  const all = messages.length > 0 ? messages : [UNNAMED.name];
  const others = all.filter((kind) => !broadcasts.includes(kind));
  return { requests: broadcasts.length > 0 ? broadcasts : all, replies: others.length > 0 ? others : all };
}
