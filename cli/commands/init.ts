import { existsSync, lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { OutputError } from "../files/output-file.ts";
import { defineCommand } from "../terminal/command.ts";
import { ExitCode } from "../terminal/exit-code.ts";
import { printRows } from "../terminal/rows.ts";
import { wrap, type Terminal } from "../terminal/terminal.ts";
import { text, UsageError } from "../terminal/usage-error.ts";
import type { MessageId } from "../../report/messages/english.ts";
import { shellWord } from "../../report/replay-command.ts";

/** Both this file and the bundle lie two folders below the package's root. */
const TEMPLATES = new URL("../../templates/", import.meta.url);

interface NewFile {
  readonly path: string;
  readonly content: string;
  readonly purpose: MessageId;
}

export const init = defineCommand({
  name: "init",
  forms: [{ usage: "[FOLDER]", help: "help-init" }],
  maxWords: 1,

  run({ words: [folder = "."] }, { out }) {
    const files = filesFor(folder);
    const taken = files.map(({ path }) => path).filter(exists);
    if (taken.length > 0)
      throw new UsageError(text("init-exists", { paths: taken.join(", ") }), text("init-elsewhere"));
    writeAll(files);
    out.write(`${out.bold(out.say("init-wrote"))}\n`);
    printRows(
      out,
      files.map(({ path, purpose }) => [path, out.say(purpose)]),
    );
    printNextSteps(out, folder);
    return Promise.resolve(ExitCode.AS_EXPECTED);
  },
});

function filesFor(folder: string): NewFile[] {
  const template = (name: string): string => readFileSync(new URL(name, TEMPLATES), "utf8");
  const copy = (name: string, purpose: MessageId): NewFile => ({
    path: join(folder, name),
    content: template(name),
    purpose,
  });
  const project = projectOf(folder);
  const below = JSON.stringify(relative(project, folder).replaceAll(sep, "/") || ".");
  const workflow = template("workflow.yml").replaceAll('working-directory: "."', () => `working-directory: ${below}`);
  return [
    copy("design.mjs", "init-design"),
    copy("scenario.mjs", "init-scenario"),
    copy("design.test.mjs", "init-test"),
    { path: join(project, ".github/workflows/faultline.yml"), content: workflow, purpose: "init-workflow" },
  ];
}

/** GitHub reads workflows only at the top of a repository, so a subfolder of this project must not get its own. */
function projectOf(folder: string): string {
  const way = relative(".", folder);
  const inside = way.split(sep)[0] !== ".." && !isAbsolute(way);
  return inside && existsSync("package.json") && !existsSync(join(folder, "package.json")) ? "." : folder;
}

/** A link to nowhere exists too. @throws OutputError if the path cannot be examined */
function exists(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    throw new OutputError(path, error);
  }
}

/** Writes all files or none. @throws OutputError */
function writeAll(files: readonly NewFile[]): void {
  const made: string[] = [];
  for (const { path, content } of files) {
    try {
      const firstNewFolder = mkdirSync(dirname(path), { recursive: true });
      if (firstNewFolder !== undefined) made.push(firstNewFolder);
      // "wx" fails if the file has appeared in the meantime. Only then is it not ours to remove.
      writeFileSync(path, "", { flag: "wx" });
      made.push(path);
      writeFileSync(path, content);
    } catch (error) {
      for (const each of made) rmSync(each, { force: true, recursive: true });
      throw new OutputError(path, error);
    }
  }
}

function printNextSteps(out: Terminal, folder: string): void {
  const test = "npx vitest run design.test.mjs";
  const step = (id: MessageId, ...commands: readonly string[]): void => {
    out.write(`\n${wrap(out.say(id), out.width, "").join("\n")}\n`);
    for (const command of commands) out.write(`  ${out.cyan(command)}\n`);
  };
  if (!isInstalled("faultline", folder)) step("init-not-installed");
  step(
    "init-next-test",
    ...(relative(".", folder) === "" ? [] : [`cd ${shellWord(folder)}`]),
    ...(isInstalled("vitest", folder) ? [] : ["npm install --save-dev vitest"]),
    test,
  );
  step("init-next-break", test);
  step("init-next-more", "npx faultline run --suite ci --topology ./design.mjs");
}

/** Whether a module in the folder would find a package. */
function isInstalled(name: string, folder: string): boolean {
  const parent = resolve(folder, "..");
  return existsSync(join(folder, "node_modules", name)) || (parent !== resolve(folder) && isInstalled(name, parent));
}
