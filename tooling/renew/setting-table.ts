import { describeAllowed } from "../../explain/describe-setting.ts";
import { offerParameters, writeValue } from "../../scenarios/definition/parameters.ts";
import { familyOf, topologies } from "../../topologies/families.ts";

/** Returns a table in Markdown of the settings that an operator would choose. Switches have `faultline list`. */
export function tabulateSettings(): string {
  const familiesByRow = new Map<string, Set<string>>();
  const listed = new Set<string>();
  for (const mode of topologies.values()) {
    const family = familyOf(mode.id);
    // An upgrade has the settings of the two designs that it connects.
    if (family === "upgrade") continue;
    for (const setting of offerParameters(mode).main.filter(({ type }) => type !== "switch")) {
      if (listed.has(`${family}.${setting.name}`)) continue;
      listed.add(`${family}.${setting.name}`);
      const cells = [
        `\`${setting.name}\``,
        writeValue(setting, setting.usual),
        describeAllowed(setting, "en"),
        setting.meaning,
      ];
      const row = cells.join(" | ");
      familiesByRow.set(row, (familiesByRow.get(row) ?? new Set<string>()).add(family));
    }
  }
  const rows = [...familiesByRow].map(([row, families]) => `| ${row} | ${[...families].join(", ")} |`);
  return ["| setting | default | allowed | meaning | in modes of |", "| --- | --- | --- | --- | --- |", ...rows].join(
    "\n",
  );
}
