const MAX_TEXT = 24;
const MAX_PARTS = 5;

/** Shows a value of the user in an error, briefly and in the same way on every platform. */
export function previewValue(value: unknown, depth = 2): string {
  if (typeof value === "string")
    return JSON.stringify(value.length > MAX_TEXT ? `${value.slice(0, MAX_TEXT)}…` : value);
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null) return String(value);
  if (value instanceof Promise) return "a promise (is an await missing?)";
  const isList = Array.isArray(value);
  const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (!isList && type !== "Object") return `<${type}>`;
  const entries = Object.entries(value);
  const parts = entries
    .slice(0, depth === 0 ? 0 : MAX_PARTS)
    .map(([key, part]) => (isList ? "" : `${key}: `) + previewValue(part, depth - 1));
  if (parts.length < entries.length) parts.push("…");
  if (isList) return `[${parts.join(", ")}]`;
  return parts.length === 0 ? "{}" : `{ ${parts.join(", ")} }`;
}
