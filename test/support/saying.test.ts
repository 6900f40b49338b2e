import { describe, expect, it } from "vitest";
import { say } from "../../messages/render.ts";
import { pattern, saying } from "./saying.ts";

const longer = { runs: "row-version-installed", version: 7, rowHost: "value-nothing", wanted: 40 };

describe("the pattern of a message", () => {
  it("finds the message with the given parameters, also when its lines are wrapped", () => {
    const text = say("en", "hunt-next-longer", longer);
    expect(text.replaceAll(" ", "\n  ")).toMatch(saying("hunt-next-longer", longer));
    expect(text).not.toMatch(saying("hunt-next-longer", { ...longer, wanted: 4 }));
    expect(text).not.toMatch(saying("hunt-next-longer", { ...longer, version: 8 }));
  });

  it("accepts any value for a parameter or a nested message that is left out", () => {
    const text = say("en", "hunt-next-longer", longer);
    expect(text).toMatch(saying("hunt-next-longer", { wanted: 40 }));
    expect(text).toMatch(saying("hunt-next-longer", { runs: "row-version-installed" }));
    expect(text).not.toMatch(saying("row-flush-finished"));
  });

  it("takes a pattern for a parameter or a nested message, and keeps its groups", () => {
    const text = say("en", "hunt-next-longer", longer);
    const runs = saying("row-version-installed", { version: 7 });
    expect(saying("hunt-next-longer", { runs: pattern`.*${runs}`, wanted: /(\d+)/ }).exec(text)?.[1]).toBe("40");
    expect(text).not.toMatch(saying("hunt-next-longer", { wanted: /\d|x/ }));
    expect(text).not.toMatch(saying("hunt-next-longer", { runs: saying("row-flush-finished") }));
  });

  it("can stand in a larger pattern, beside texts that match only themselves", () => {
    const line = pattern`^${"a.b"}: ${saying("hunt-saved")}\n`;
    const saved = say("en", "hunt-saved", { file: "case.json" });
    expect(`a.b: ${saved}\n`).toMatch(line);
    expect(`a-b: ${saved}\n`).not.toMatch(line);
  });

  it("refuses an unknown id and a parameter that the text does not show, because neither could fail a test", () => {
    expect(() => saying("no-such-message" as never)).toThrow(RangeError);
    expect(() => saying("hunt-next-longer", { wanting: 40 })).toThrow(RangeError);
    expect(() => saying("hunt-next-longer", { wanting: /40/ })).toThrow(RangeError);
  });
});
