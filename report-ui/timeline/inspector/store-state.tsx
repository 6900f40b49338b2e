import { groups } from "d3";
import { Fragment, type ComponentChildren } from "preact";
import { baseName } from "../../../explain/contents/formats/files.ts";
import type { Pair } from "../../../explain/contents/stored-pairs.ts";
import type { HeldState } from "../../../explain/facts/held-data.ts";
import { isRunning } from "../../../explain/facts/outages.ts";
import type { CellScene, FileScene, NodeScene, Scene, StoreScene, TableScene } from "../../../explain/picture/scene.ts";
import { NOTED_CELL_STATES } from "../../../explain/timeline/state-changes.ts";
import { printable } from "../../../messages/printable.ts";
import { shortFileName } from "../rows/fit-label.ts";
import type { TimelineView } from "../timeline-view.ts";
import { fitLogColumns, formatIndexes, isEntry } from "./log-columns.ts";

/** The most keys of a memtable, and the most tables or files of a line, that get a chip. */
const MAX_KEYS = 5;
const MAX_TABLES = 4;
const MAX_FILES = 24;

interface StoreStateProps {
  readonly view: TimelineView;
  readonly scene: Scene;
  readonly node: NodeScene;
  readonly store: StoreScene;
  readonly showsAll: boolean;
  /** A design may keep only a log. */
  readonly hasDatabase: boolean;
  /** The width that is available for the entries of the log, in pixels. */
  readonly room: number;
}

/** Shows the log, the memtables and the SSTables of a node, or of one of its groups. */
export function StoreState(props: StoreStateProps) {
  const { view, node, store } = props;
  const { group, log, memory, memoryCount, frozen, tables } = store;
  const isUp = isRunning(node.power);
  return (
    <>
      {group !== undefined && <h4>{isUp ? view.words.value.member(store) : view.say("picture-group", { group })}</h4>}
      {log !== undefined && <LogLine {...props} log={log} />}
      {props.hasDatabase && (
        <StateLine name={view.say("picture-memtable")}>
          <PairChips view={view} pairs={memory} />
          {memory.length > MAX_KEYS && view.say("inspector-writes", { count: memoryCount })}
          {memory.length === 0 && view.say(isUp ? "inspector-empty" : "inspector-memory-gone")}
        </StateLine>
      )}
      {frozen.length > 0 && (
        <StateLine name={view.say("picture-frozen")}>
          <PairChips view={view} pairs={frozen} />
        </StateLine>
      )}
      {groups(tables, ({ level }) => level).map(([level, own]) => (
        <StateLine key={level} name={view.say("picture-level", { level })}>
          <TableChips view={view} tables={own} limit={props.showsAll ? Infinity : MAX_TABLES} />
        </StateLine>
      ))}
    </>
  );
}

export function StateLine({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  return (
    <div class="state-line">
      <span>{name}</span>
      <div>{children}</div>
    </div>
  );
}

function LogLine({ view, scene, store, room, log }: StoreStateProps & { readonly log: readonly CellScene[] }) {
  const words = view.words.value;
  const logs = scene.nodes
    .flatMap(({ stores }) => stores.filter(({ group }) => group === store.group))
    .map((peer) => peer.log ?? [])
    .filter((other) => other.length === log.length && other.every(({ index }, place) => index === log[place]?.index));
  const hasSeveralTerms = new Set(logs.flat().flatMap(({ term }) => term ?? [])).size > 1;
  const termOf = ({ term }: CellScene): string => (hasSeveralTerms ? String(term ?? "") : "");
  const writeOf = ({ pairs }: CellScene): string => {
    const pair = pairs.find((each) => view.follows(each));
    return pair === undefined ? "" : `: ${printable(words.pair(pair))}`;
  };
  const columns = fitLogColumns(logs, (cell) => `${cell.index}${termOf(cell)}${writeOf(cell)}`, room);
  const cells = columns.map(({ index }) => log.find((cell) => cell.index === index) as CellScene);
  const notes = NOTED_CELL_STATES.flatMap((state) => {
    const indexes = cells.filter((cell) => cell.state === state).map(({ index }) => index);
    return indexes.length === 0 ? [] : `${formatIndexes(indexes)}: ${view.say(`picture-cell-${state}`)}`;
  });
  const drawCell = (cell: CellScene) => {
    if (cell.state === "absent") return <i title={view.say("picture-legend-absent")} />;
    if (cell.state === "trimmed") return <i title={view.say("picture-legend-trimmed")}>·</i>;
    const followed = cell.pairs.find((each) => view.follows(each));
    const pair = followed ?? cell.pairs[0];
    return (
      <Chip
        state={cell.state}
        isFollowed={followed !== undefined}
        title={words.cell(cell)}
        onClick={pair && (() => view.followWrite(pair))}
      >
        {cell.index}
        <sub>{termOf(cell)}</sub>
        {writeOf(cell)}
      </Chip>
    );
  };
  if (!log.some(isEntry)) {
    return <StateLine name={view.say("picture-log")}>{view.say("inspector-empty")}</StateLine>;
  }
  return (
    <StateLine name={view.say("picture-log")}>
      <div class="state-log">
        {columns.map(({ index, width, skips }, place) => (
          <Fragment key={index}>
            {skips && <b title={view.say("picture-legend-skip")}>{cells[place]?.state !== "absent" && "…"}</b>}
            <span data-index={index} style={{ width: `${width}px` }}>
              {drawCell(cells[place] as CellScene)}
            </span>
          </Fragment>
        ))}
      </div>
      {notes.join(" · ")}
    </StateLine>
  );
}

function PairChips({ view, pairs }: { readonly view: TimelineView; readonly pairs: readonly Pair[] }) {
  const words = view.words.value;
  return (
    <>
      {pairs.slice(0, MAX_KEYS).map((pair) => (
        <Chip
          key={pair.key}
          isFollowed={view.follows(pair)}
          title={words.pair(pair)}
          onClick={() => view.followWrite(pair)}
        >
          {printable(
            pair.key === view.subject.key || pair.value === null || pairs.length <= 2
              ? words.pair(pair)
              : words.name("key", pair.key),
          )}
        </Chip>
      ))}
      {pairs.length > MAX_KEYS && "… "}
    </>
  );
}

interface TableChipsProps {
  readonly view: TimelineView;
  readonly tables: readonly TableScene[];
  readonly limit: number;
}

/** Shows the tables that hold what is followed or are missing, and then the newest ones up to the limit. */
function TableChips({ view, tables, limit }: TableChipsProps) {
  const shown = new Set(
    tables.filter((table) => isFollowedTable(view, table) || table.state === "missing" || table.answers.length > 0),
  );
  for (const table of [...tables].reverse()) if (shown.size < limit) shown.add(table);
  return (
    <>
      {tables.map((table) => shown.has(table) && <TableChip key={table.path} view={view} table={table} />)}
      {tables.length > shown.size && `+${tables.length - shown.size}`}
    </>
  );
}

function isFollowedTable(view: TimelineView, { path, values }: TableScene): boolean {
  return baseName(path) === view.subject.file || values.some((pair) => view.follows(pair));
}

function TableChip({ view, table }: { readonly view: TimelineView; readonly table: TableScene }) {
  const { number, path, state, values, keyCount = 0 } = table;
  const words = view.words.value;
  const file = baseName(path);
  const held = values.find((pair) => view.follows(pair)) ?? table.answers[0];
  const note = state === "live" ? held && printable(words.pair(held)) : view.say(`picture-table-${state}`);
  return (
    <Chip
      state={state}
      isFollowed={isFollowedTable(view, table)}
      title={[path, ...values.map((pair) => words.pair(pair)), ...(keyCount > values.length ? ["…"] : [])].join("\n")}
      onClick={() => view.followName("file", file)}
    >
      {number}.sst{note !== undefined && ` · ${note}`}
    </Chip>
  );
}

interface FileChipsProps {
  readonly view: TimelineView;
  readonly files: readonly Pick<FileScene, "path" | "state">[];
  readonly held?: HeldState["files"];
}

/** Lists the files that exist on a disk. */
export function FileChips({ view, files, held }: FileChipsProps) {
  const present = files.filter(({ state }) => state !== "gone");
  if (present.length === 0) return null;
  const noteOf = (path: string): string => {
    const bytes = held?.get(path)?.unsynced.reduce((sum, { from, to }) => sum + to - from, 0) ?? 0;
    return bytes === 0 ? "" : ` · ${view.say("inspector-unsynced", { bytes })}`;
  };
  return (
    <StateLine name={view.say("inspector-files")}>
      {present.slice(0, MAX_FILES).map(({ path }) => (
        <Chip
          key={path}
          isFollowed={baseName(path) === view.subject.file}
          title={path}
          onClick={() => view.followName("file", baseName(path))}
        >
          {printable(shortFileName(baseName(path)))}
          {noteOf(path)}
        </Chip>
      ))}
      {present.length > MAX_FILES && `+${present.length - MAX_FILES}`}
    </StateLine>
  );
}

interface ChipProps {
  readonly state?: CellScene["state"] | TableScene["state"];
  readonly isFollowed: boolean;
  readonly title: string | undefined;
  /** Undefined if there is nothing to follow, as in a log entry without a write. */
  readonly onClick: (() => void) | undefined;
  readonly children: ComponentChildren;
}

function Chip({ state, isFollowed, title, onClick, children }: ChipProps) {
  const props = { class: isFollowed ? "state-chip is-followed" : "state-chip", "data-state": state, title, children };
  return onClick === undefined ? <span {...props} /> : <button type="button" {...props} onClick={onClick} />;
}
