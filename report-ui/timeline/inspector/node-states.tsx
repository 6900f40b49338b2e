import { useMemo, useRef, useState } from "preact/hooks";
import { timeOf } from "../../../explain/picture/history.ts";
import type { NodeScene, Power, Scene } from "../../../explain/picture/scene.ts";
import { printable } from "../../../messages/printable.ts";
import { useSize } from "../../shell/use-size.ts";
import type { TimelineView } from "../timeline-view.ts";
import { picturedRunOf, StateFilm } from "./state-film.ts";
import { FileChips, StateLine, StoreState } from "./store-state.tsx";

/** The width that a line of state needs for its name and margins; see inspector.css. */
const LINE_MARGINS = 100;
/** A node that reports at most this many fields always shows them. */
const FEW_FIELDS = 4;

/** Shows every machine as it is after the step of the selected event. Those with a lane come first. */
export function NodeStates({ view }: { readonly view: TimelineView }) {
  const { source, records, cursor } = view.run;
  const list = useRef<HTMLDivElement>(null);
  const room = useSize(list, "clientWidth", 420) - LINE_MARGINS;
  const [showsFields, setShowsFields] = useState(false);
  const { lanes } = view.sequence.value;
  const { key } = view.subject;
  const run = useMemo(() => picturedRunOf(source), [source]);
  const film = useMemo(() => new StateFilm(run, { keys: key === undefined ? [] : [key], operations: [] }), [run, key]);
  const record = cursor.value;
  const scene = film.at(record);
  const shared = { view, film, scene, record };
  const drawNode = (node: NodeScene) => (
    <NodeState key={node.host} {...shared} node={node} room={room} showsFields={showsFields} />
  );
  const title = view.say("inspector-nodes", { time: records[record]?.time ?? 0 });
  return (
    <>
      <div class="states-heading">
        <h2>{title}</h2>
        <button type="button" class="timeline-link" onClick={() => setShowsFields(!showsFields)}>
          {view.say(showsFields ? "inspector-fewer-fields" : "inspector-all-fields")}
        </button>
      </div>
      <div ref={list} class="states" role="group" aria-label={title} tabIndex={0}>
        {scene.nodes.filter(({ host }) => lanes.includes(host)).map(drawNode)}
        {scene.disks.map((disk) => (
          <section key={disk.host} class="state" data-host={disk.host}>
            <MachineHeading {...shared} machine={disk} standing="" />
            <FileChips view={view} files={disk.files} />
          </section>
        ))}
        {scene.nodes.filter(({ host }) => !lanes.includes(host)).map(drawNode)}
      </div>
    </>
  );
}

interface MomentProps {
  readonly view: TimelineView;
  readonly film: StateFilm;
  readonly scene: Scene;
  readonly record: number;
}

interface NodeStateProps extends MomentProps {
  readonly node: NodeScene;
  readonly room: number;
  readonly showsFields: boolean;
}

function NodeState({ node, room, showsFields, ...shared }: NodeStateProps) {
  const { view, film, scene, record } = shared;
  const { host, stores, fields } = node;
  const changed = film.changedFields(host, record);
  const isDetailed = showsFields || stores.length === 0;
  return (
    <section class="state" data-host={host}>
      <MachineHeading {...shared} machine={node} standing={standingOf(node, shared)} />
      {stores.map((store) => (
        <StoreState
          key={store.group}
          view={view}
          scene={scene}
          node={node}
          store={store}
          hasDatabase={film.hasDatabase(host)}
          room={room}
          showsAll={showsFields}
        />
      ))}
      {isDetailed && <FileChips view={view} files={film.index.files.get(host)?.at(record, record) ?? []} />}
      {fields.length > 0 && (isDetailed || fields.length <= FEW_FIELDS) && (
        <StateLine name={view.say("inspector-fields")}>
          {fields.map(([name, value]) => (
            <code key={name} class={changed.includes(name) ? "state-field is-changed" : "state-field"}>
              <span class="faint">{printable(name)}</span> {printable(value)}
            </code>
          ))}
        </StateLine>
      )}
    </section>
  );
}

/** Names a node's role, or the last one that it reported before it went down. */
function standingOf(node: NodeScene, { view, film, record }: MomentProps): string {
  const words = view.words.value;
  const last = film.index.states.get(node.host)?.lastKnown(record);
  if (last === undefined) return "";
  if (node.power === "on" || node.power === "paused") return words.standing({ ...node, power: "on" });
  const hasOneRole = last.role !== "none" && node.stores[0]?.group === undefined;
  return hasOneRole ? view.say("inspector-was", { role: words.word("role", last.role) }) : "";
}

interface MachineHeadingProps extends MomentProps {
  readonly machine: { readonly host: string; readonly power: Power; readonly faults: readonly string[] };
  readonly standing: string;
}

function MachineHeading({
  view,
  film,
  scene,
  record,
  machine: { host, power, faults },
  standing,
}: MachineHeadingProps) {
  const { records, machines } = view.run.source;
  const words = view.words.value;
  const since = timeOf(record, records) - timeOf(film.index.power.get(host)?.since(record) ?? 0, records);
  const unreachable = scene.cuts.filter(({ from, to }) => from === host && !machines.clients.includes(to));
  const troubles: string[] = [];
  if (power === "on") troubles.push(...new Set(faults.map((fault) => words.fault(fault))));
  else if (power === "not-started" || since === 0) troubles.push(view.say(`picture-power-${power}`));
  else troubles.push(view.say(`inspector-since-${power}`, { since }));
  if (unreachable.length > 0)
    troubles.push(view.say("inspector-cut", { hosts: unreachable.map(({ to }) => to).join(", ") }));
  return (
    <div class="state-heading">
      <h3>
        <button
          type="button"
          title={view.say("timeline-follow-it", { name: host })}
          onClick={() => view.followName("node", host)}
        >
          {host}
        </button>
      </h3>
      <span class="faint">{standing}</span>
      <span class="warn">{troubles.join(" · ")}</span>
    </div>
  );
}
