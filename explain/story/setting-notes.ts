/** What a story says about the settings that were drawn for its run. */

import type { Message } from "../../host/text/message.ts";
import { valuesOfDrawn } from "../../runs/plans/drawn-settings.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { listOf, storyMessage } from "./clues.ts";
import type { StorySetting } from "./story.ts";

export function listDrawnSettings({ drawnSettings = [], cluster }: Plan, design: Topology): StorySetting[] {
  return drawnSettings.flatMap((drawn) =>
    valuesOfDrawn(drawn, cluster, design).map(({ name, value, usual }) => ({
      name: drawn.in === "engine" ? `engine.${name}` : name,
      value,
      usual: usual ?? null,
      needed: drawn.isNeeded === true && usual !== undefined,
    })),
  );
}

/** Only shrinking can show that a setting matters, so the other settings are merely listed. */
export function describeSettings(settings: readonly StorySetting[]): Message[] {
  const declared = settings.filter(({ usual }) => usual !== null);
  const notes = [
    ["note-settings-needed", declared.filter(({ needed }) => needed)],
    ["note-settings-drawn", declared.filter(({ needed }) => !needed)],
    ["note-settings-undeclared", settings.filter(({ usual }) => usual === null)],
  ] as const;
  return notes.flatMap(([id, some]) =>
    some.length === 0 ? [] : storyMessage(id, {}, { list: listOf(some.map(describeSetting)) }),
  );
}

function describeSetting({ name, value, usual }: StorySetting): Message {
  const params = { setting: name, drawn: JSON.stringify(value) };
  if (usual === null) return storyMessage("note-setting-alone", params);
  return storyMessage("note-setting", { ...params, usual: JSON.stringify(usual) });
}
