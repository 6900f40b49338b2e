import { describeSystem } from "../../evaluation/choice/read-system.ts";
import {
  namesWithin,
  SYSTEM_FIELDS,
  valueOfField,
  valueText,
  type Field,
} from "../../evaluation/choice/system-fields.ts";
import { isGroup } from "../../evaluation/sites/read-sites.ts";
import { DEFAULT_SYSTEM, type System } from "../../evaluation/system.ts";
import { say, wordFor, type Language } from "../../messages/render.ts";

const EXAMPLE_SITES = {
  east: { machines: 2, clients: "70%", to: { central: "30ms", west: "60ms" } },
  central: { machines: 2, standbys: 0, clients: "30%", to: { west: "40ms" } },
  west: { witnesses: 1 },
};
const EXAMPLE_LOSS = { lost: "1min", writesBackWithin: "1h", of: ["east", ["central", "west"]] };

/** Returns a system file with a comment on every field. It describes the default system. */
export function systemTemplate(language: Language): string {
  const about = (place: string): string => wordFor("about", place, language);
  const lines = [`// ${about("system")}`, `// ${about("units")}`, "{"];
  lines.push(`  // ${about("sites")}`, "  // sites: {", ...fieldsOf(EXAMPLE_SITES).map((site) => `  //   ${site},`));
  lines.push("  // },", `  // ${about("leader")}`, `  // leader: ["east", "central"],`);
  lines.push(`  // ${about("neverLeader")}`, `  // neverLeader: ["west"],`);
  lines.push(`  // ${about("acknowledge")}`, `  // acknowledge: "other-site",`);
  for (const group of namesWithin("")) {
    lines.push(`  // ${about(group)}`, `  ${group}: {`);
    for (const name of namesWithin(group)) {
      const place = `${group}.${name}`;
      const own = SYSTEM_FIELDS.filter(({ path }) => path === place || path.startsWith(`${place}.`));
      lines.push(`    // ${about(place)}`, `    ${nameIn(place)}: ${valuesOf(place, own)},`);
    }
    if (group === "load") lines.push(`    // ${about("load.from")}`);
    if (group === "needs")
      lines.push(`    // ${about("needs.siteLoss")}`, `    // siteLoss: ${json5Of(EXAMPLE_LOSS)},`);
    lines.push("  },");
  }
  lines.push(`  // ${say(language, "system-template-variants")}`);
  return `${[...lines, "}"].join("\n")}\n`;
}

function valuesOf(place: string, fields: readonly Field[]): string {
  const [first] = fields;
  if (first?.path === place) return literal(first);
  return `{ ${fields.map((field) => `${nameIn(field.path)}: ${literal(field)}`).join(", ")} }`;
}

function literal(field: Field): string {
  const text = valueText(field, valueOfField(DEFAULT_SYSTEM, field));
  return field.kind === "whole" || field.kind === "number" ? text : `"${text}"`;
}

function nameIn(path: string): string {
  return keyOf(path.slice(path.lastIndexOf(".") + 1));
}

/** Returns the text of a short system file, with a line for each site and for each group of fields. */
export function systemFileOf(system: System): string {
  const { sites, ...groups } = describeSystem(system);
  const linesOf = (group: object, indent: string): string[] => fieldsOf(group).map((field) => `${indent}${field},`);
  const placed = isGroup(sites) ? ["  sites: {", ...linesOf(sites, "    "), "  },"] : [];
  return `${["{", ...placed, ...linesOf(groups, "  "), "}"].join("\n")}\n`;
}

function fieldsOf(group: object): string[] {
  return Object.entries(group).map(([name, value]) => `${keyOf(name)}: ${json5Of(value)}`);
}

function json5Of(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(json5Of).join(", ")}]`;
  return isGroup(value) ? `{ ${fieldsOf(value).join(", ")} }` : JSON.stringify(value);
}

function keyOf(name: string): string {
  return /^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name);
}
