import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { models } from "../../checkers/catalogue.ts";
import { operationsOf, type HistoryValue } from "../../checkers/history.ts";
import { judge } from "../../checkers/judge-history.ts";

/** Creates a history of one operation without an answer. */
const asked = (f: string, value: HistoryValue) =>
  operationsOf([{ process: 0, type: "invoke", f, key: undefined, value, time: 0 }]);

describe.each([...models.values()])("model $name", (model) => {
  test("supports exactly the functions it lists", () => {
    for (const f of model.functions) {
      try {
        expect(judge(model, asked(f, null)).verdict).not.toBe("invalid");
      } catch (error) {
        // No single value fits all functions, so errors about the value are expected.
        expect(error).toHaveProperty("message", expect.not.stringMatching(/unknown function|does not support/));
      }
    }
    expect(() => judge(model, asked("frobnicate", null))).toThrow(`model ${model.name} does not support 'frobnicate'`);
  });

  test("is documented, and has a one-line summary", () => {
    const documentation = readFileSync(join(import.meta.dirname, "../../docs/checking.md"), "utf8");
    expect(documentation).toContain(`\`${model.name}\``);
    for (const f of model.functions) expect(documentation).toContain(`\`${f}\``);
    expect(model.summary.length).toBeLessThan(75);
  });

  test("finds a history without operations valid", () => {
    expect(judge(model, []).verdict).not.toBe("invalid");
  });
});

describe("the get and put of a key-value store", () => {
  const history = (...steps: [process: number, f: string, value: HistoryValue][]) =>
    operationsOf(
      steps.flatMap(([process, f, value], at) => {
        const entry = { process, f, key: "x", value };
        return [
          { ...entry, type: "invoke" as const, value: f === "get" ? null : value, time: 2 * at },
          { ...entry, type: "ok" as const, time: 2 * at + 1 },
        ];
      }),
    );
  const backwards = history([0, "put", 1], [0, "put", 2], [1, "get", 2], [1, "get", 1]);

  test.each(["register", "monotonic-reads", "session-guarantees", "causal-memory"])(
    "are the reads and writes of model %s",
    (name) => {
      const model = models.get(name);
      if (model === undefined) throw new Error(`there is no model ${name}`);
      expect(judge(model, backwards).verdict).toBe("invalid");
      expect(judge(model, history([0, "put", 1], [1, "get", 1])).verdict).toBe("valid");
    },
  );

  test("are counted when an error lists the models that fit", () => {
    const model = models.get("mutex");
    if (model === undefined) throw new Error("there is no model mutex");
    expect(() => judge(model, backwards)).toThrow(/support all functions.*register.*kv.*session-guarantees/);
  });
});
