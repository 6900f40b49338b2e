import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "..");

test.each([".github", "deploy", "cli/project/templates", "docs"])(
  "no workflow in %s lets npx download a package",
  (folder) => {
    const workflows = readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
      .filter((file) => /\.(ya?ml|md)$/.test(file))
      .flatMap((file) => {
        const text = readFileSync(join(ROOT, folder, file), "utf8");
        return file.endsWith(".md") ? (text.match(/^```ya?ml$[^]*?^```$/gm) ?? []) : [text];
      });
    const calls = workflows.flatMap((text) => text.replaceAll(/#.*/g, "").match(/\bnpx \S+/g) ?? []);
    expect(new Set(calls)).toEqual(new Set(["npx --no-install"]));
  },
);
