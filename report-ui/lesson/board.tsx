import { tableName } from "../../engine/base/file-names.ts";
import { faultName, wordFor } from "../../report/messages/render.ts";
import type { MachineMoment, Moment } from "../../report/timeline/moments.ts";
import { usePage } from "../shell/page.ts";
import type { RunView } from "../timeline/run-view.ts";
import type { Lesson } from "./lesson.ts";
import { fill, tellIn, type Story } from "./story.ts";

type Shown = NonNullable<Lesson["board"]>;

interface Drawn {
  readonly board: Shown;
  readonly story: Story;
  readonly view: RunView;
  readonly rank: number;
}

/** Shows the machines of a story side by side, each with what the lesson asks for, at a given moment. */
export function Board({ board, story, view, rank }: Drawn) {
  const page = usePage();
  const moment = view.moments.at(rank);
  const cast = board.cast?.map(({ host, part }) => ({ host: fill(host, story), part }));
  const shown = cast ?? moment.machines.map(({ host }) => ({ host, part: undefined }));
  return (
    <div class="board">
      {shown.map(({ host, part }) => {
        const machine = moment.machines.find((each) => each.host === host);
        return (
          <section key={host} class={`board-part board-${machine?.liveness ?? "up"}`} aria-label={host}>
            <h4>
              {host} {part !== undefined && <span>{tellIn(page.language.value, part)}</span>}
            </h4>
            {machine !== undefined && <Machine board={board} story={story} moment={moment} machine={machine} />}
          </section>
        );
      })}
    </div>
  );
}

interface DrawnMachine {
  readonly board: Shown;
  readonly story: Story;
  readonly moment: Moment;
  readonly machine: MachineMoment;
}

function Machine({ board: { show, file }, story, moment, machine }: DrawnMachine) {
  const page = usePage();
  const language = page.language.value;
  const hero = file === undefined ? undefined : fill(file, story);
  // What an operator does is no fault, although plans list it as one.
  const faults = moment.faults.filter(({ host, fault }) => host === machine.host && fault !== "operator");
  const both = show.includes("tables") && show.includes("files");
  const fields = show.flatMap((name) => machine.fields.find((field) => field.name === name) ?? []);
  return (
    <>
      {(machine.liveness !== "up" || faults.length > 0) && (
        <p class="board-fault">
          {faults.length > 0
            ? `⚡ ${faults.map(({ fault }) => faultName(fault, language)).join(", ")}`
            : `✕ ${page.say(`moment-life-${machine.liveness}`)}`}
        </p>
      )}
      {machine.kind === "node" && fields.length > 0 && machine.liveness !== "down" && (
        <dl class="board-fields">
          {fields.map(({ name, value, changed }) => (
            <div key={name} class={changed ? "changed" : ""}>
              <dt>{wordFor("field", name, language)}</dt>
              <dd>{wordFor("word", String(value), language)}</dd>
            </div>
          ))}
        </dl>
      )}
      {show.includes("tables") && (
        <>
          {both && <h5>{page.say("board-in-use")}</h5>}
          <Files files={tablesOf(machine, moment)} hero={hero} />
        </>
      )}
      {show.includes("files") && (
        <>
          {both && <h5>{page.say("board-on-disk")}</h5>}
          <Files files={filesOf(machine)} hero={hero} />
        </>
      )}
    </>
  );
}

/** A file as one machine sees it. */
interface SeenFile {
  readonly file: string;
  readonly state: "there" | "new" | "gone";
}

function Files({ files, hero }: { readonly files: readonly SeenFile[]; readonly hero: string | undefined }) {
  const page = usePage();
  return (
    <ul>
      {files.length === 0 && <li class="faint">–</li>}
      {files.map(({ file, state }) => (
        <li key={file} class={`board-table ${file === hero ? "hero" : ""} ${state}`}>
          {file}
          {state !== "there" && <span> {page.say(state === "gone" ? "board-gone" : "board-unsynced")}</span>}
        </li>
      ))}
    </ul>
  );
}

/** The SSTables of the version that a node uses, or those on a disk. */
function tablesOf(machine: MachineMoment, { machines }: Moment): SeenFile[] {
  if (machine.kind === "disk") return filesOf(machine).filter(({ file }) => file.endsWith(".sst"));
  const stored = (machine.files === undefined ? machines : [machine]).flatMap(filesOf);
  const numbers = machine.levels.flatMap(({ tables }) =>
    tables.filter(({ change }) => change !== "removed").map(({ file }) => file),
  );
  return [...new Set(numbers)]
    .sort((a, b) => a - b)
    .map((number) => tableName(number))
    .map((file) => ({
      file,
      state: stored.some((each) => each.file === file && each.state !== "gone") ? "there" : "gone",
    }));
}

function filesOf({ files = [] }: MachineMoment): SeenFile[] {
  return files
    .filter(({ path }) => /\.(sst|log)$|MANIFEST/.test(path))
    .map(({ path, state }) => ({ file: nameOf(path), state: state === "synced" ? "there" : state }));
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
