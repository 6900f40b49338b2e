import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { applyReplacements } from "../flaws/designs.ts";
import type { Protocol, ProtocolFlaw } from "./protocol.ts";

/** Returns the source of a protocol's design, which is correct if no flaw is given. */
export function sourceWith({ design, variant = [] }: Protocol, flaw?: ProtocolFlaw): string {
  return applyReplacements(design, readFileSync(design, "utf8"), [...variant, ...(flaw?.changes ?? [])]);
}

/** Copies a design and the files beside it into a folder, and returns the design's path from that folder. */
export function plantFlaw(folder: string, protocol: Protocol, flaw?: ProtocolFlaw): string {
  const file = basename(protocol.design);
  cpSync(dirname(protocol.design), folder, { recursive: true, filter: (path) => !path.endsWith("flaws.ts") });
  writeFileSync(join(folder, file), sourceWith(protocol, flaw));
  return `./${file}`;
}
