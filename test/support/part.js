/**
 * Returns one of several equal parts of a list. The first tier of the gate runs such a part of its longest checks.
 *
 * @template Item
 * @param {readonly Item[]} items
 * @param {string} part "2/3" is every third item, beginning with the second
 * @returns {Item[]}
 */
export function takePart(items, part) {
  const [number, parts] = /^[1-9]\d*\/[1-9]\d*$/.test(part) ? part.split("/").map(Number) : [];
  if (!(number <= parts))
    throw new RangeError(`a part is written as 2/3, for the second of three, and not as '${part}'`);
  return items.filter((_, at) => at % parts === number - 1);
}
