import { expect, test } from "vitest";
import { guessNames, similarNames } from "../../host/similar-names.ts";

const SYNONYMS = [["cost", "price", "budget"]];

test("a synonym that is valid in this place comes before a name that only looks similar", () => {
  expect(guessNames("Cost", ["lost", "budget"], SYNONYMS)).toEqual(["budget"]);
  expect(guessNames("cost", ["lost"], SYNONYMS)).toEqual(["lost"]);
});

test("a name that differs only in case and hyphens is the only guess", () => {
  expect(guessNames("sd2", ["SD-20", "SD-2"], [])).toEqual(["SD-2"]);
});

test("one word of a name is enough for a guess, but not for refusing a key", () => {
  const known = ["raft:read-index", "raft:lease", "shared-disk:careful"];
  expect(guessNames("carefull", known, [])).toEqual(["shared-disk:careful"]);
  expect(similarNames("carefull", known)).toEqual([]);
  expect(guessNames("paxos", known, [])).toEqual([]);
});
