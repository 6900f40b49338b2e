import { isMap, roleOf, fieldFor, type Fields } from "./common-fields.ts";

/**
 * Flattens an entry that a Rust program serialized. The function may be an enum variant with its arguments, as in
 * {"op": {"Put": ["x", 5]}}, and the result may be wrapped in Ok or Some. Rust's logs also nest the fields of an event
 * in a map.
 */
export function withoutVariants(data: unknown): unknown {
  if (!isMap(data)) return data;
  let entry = data;
  for (const name of Object.keys(data)) {
    const value = data[name];
    if (!isMap(value)) continue;
    const role = roleOf(name);
    const { [name]: _, ...others } = entry;
    if (name === "fields") entry = { ...others, ...value };
    if (role === "function") entry = { ...others, ...functionIn(value) };
    else if (role === "answer" || role === "value") {
      const { Err: error } = value;
      const content = contentOf(value);
      if (error !== undefined) entry = { ...others, error };
      else if (content !== value) entry = { ...entry, [name]: content };
    }
  }
  return entry;
}

/** Returns the name and the arguments of a function. */
function functionIn(value: Fields): Fields {
  const named = fieldFor(value, "function") ?? value["type"];
  if (typeof named === "string") return { ...value, f: named };
  const [[variant, content] = ["", null], ...others] = Object.entries(value);
  if (others.length > 0) return { f: value };
  return isMap(content)
    ? { f: variant, ...content }
    : { f: variant, args: Array.isArray(content) ? content : [content] };
}

/** Takes a value out of Ok and Some. */
function contentOf(value: unknown): unknown {
  if (!isMap(value)) return value;
  const [[variant, content] = [""], ...others] = Object.entries(value);
  return others.length === 0 && (variant === "Ok" || variant === "Some") ? contentOf(content) : value;
}
