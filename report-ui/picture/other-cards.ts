import { scaleBand } from "d3";
import type { ClientScene, DiskScene, FileScene } from "../../explain/picture/scene.ts";
import type { Drawing } from "./drawing.ts";
import { groupLook } from "./node-card.ts";
import { fitted, label, PAD, rowOf, SMALL, widthOf, type Content, type Shape } from "./shapes.ts";

export const CLIENT_HEIGHT = 40;
/** A request is as wide as a short caption below it, and five requests fit on a phone. */
const REQUEST_WIDTH = 79;

export function clientCard({ host, operation }: ClientScene, width: number, { words, scene }: Drawing): Content {
  const refusers = scene.nodes.filter(({ refusals }) => refusals.some(({ client }) => client === host));
  const isRefused = operation?.outcome === "waiting" && refusers.length > 0;
  const params = { client: words.name("client", host), hosts: refusers[0]?.host ?? "", count: refusers.length };
  const name = isRefused
    ? words.say(`picture-refused-by${refusers.length > 1 ? "-several" : ""}`, params)
    : params.client;
  const title = operation === undefined ? "" : words.operation(operation);
  const shapes: Shape[] = [
    { id: "name", look: "name", text: fitted(name, width - PAD, 7.2), title: name, x: 0, y: 2, width, height: 18 },
    { id: "operation", look: "operation", text: fitted(title, width - PAD), title, x: 0, y: 19, width, height: 18 },
  ];
  return {
    look: operation === undefined ? "idle" : `${operation.outcome}${operation.reads ? " reads" : ""}`,
    shapes,
    height: CLIENT_HEIGHT,
  };
}

/** Draws the shared disk: its tables, logs and MANIFEST, and below each name the nodes that depend on the file. */
export function diskCard(
  { host, power, faults, files }: DiskScene,
  width: number,
  { scene, words, shows }: Drawing,
): Content {
  const shapes: Shape[] = [label("name", fitted(host, width / 3, 8), PAD, 3, "name")];
  const states = [
    ...(power === "on" ? [] : [words.say(`picture-power-${power}`)]),
    ...faults.filter((fault) => fault !== "partition").map((fault) => words.fault(fault)),
  ];
  shapes.push({
    id: "faults",
    look: "alarm",
    text: states.join(", "),
    align: "end",
    x: 0,
    y: 3,
    width: width - PAD,
    height: 22,
  });
  const look = power === "on" ? "" : "down";
  if (!shows("files") || files.length === 0) return { look, shapes, height: 30 };
  const answering = new Set(
    scene.nodes.flatMap(({ stores }) =>
      stores.flatMap(({ tables }) => tables.filter(({ answers }) => answers.length > 0).map(({ path }) => path)),
    ),
  );
  const weight = ({ path, state, holders, readers }: FileScene): number =>
    (readers.length > 0 ? 8 : 0) +
    (answering.has(path) ? 4 : 0) +
    (holders.length === 0 ? 0 : state === "gone" ? 5 : 2) +
    (/\.(sst|log)$/.test(path) ? 1 : 0);
  const directories = new Set(
    files.filter(({ path }) => path.endsWith(".sst")).map(({ path }) => path.replace(/[^/]*$/, "")),
  );
  const chips = files
    .filter(({ path }) => !/\/(CURRENT|LOCK)$/.test(path))
    .sort((one, other) => weight(other) - weight(one) || (one.path < other.path ? 1 : -1))
    .map((file) => {
      const { path, state, holders } = file;
      const text = fitted(
        path
          .split("/")
          .slice(directories.size > 1 ? -2 : -1)
          .join("/")
          .replace(/\b0+(?=\d)/g, ""),
        130,
      );
      const users = fitted(holders.map((holder) => holder.replace(/^(\w)[a-z]*-(?=\d)/, "$1")).join(" "), 90, SMALL);
      const kind =
        state === "gone"
          ? holders.length + file.readers.length > 0
            ? "missing"
            : "deleted"
          : state === "new" && path.endsWith(".sst")
            ? "writing"
            : "live";
      return {
        id: `file ${path}`,
        look: `chip table ${kind}${users === "" ? "" : " held"}${answering.has(path) ? " focus" : ""}${path.endsWith(".sst") ? "" : " other"}`,
        text,
        lines: users === "" ? [] : [{ text: users }],
        title: [
          path,
          ...(holders.length > 0 ? [words.say("picture-says-held", { hosts: holders.join(", ") })] : []),
        ].join(", "),
        width: Math.max(widthOf(text), widthOf(users, SMALL)) + 12,
      };
    });
  const box = { x: PAD, y: 27, width: width - 2 * PAD, height: 34 };
  const row = rowOf("files", chips, box, (one, other) => (one.id < other.id ? -1 : 1));
  // Centre the files below the gap between the nodes, through which the nodes' arrows run.
  const shift = Math.max(0, (width - PAD - Math.max(0, ...row.map((shape) => shape.x + shape.width))) / 2);
  return {
    look,
    shapes: [...shapes, { id: "files", look: "", ...box }, ...row.map((shape) => ({ ...shape, x: shape.x + shift }))],
    height: 70,
  };
}

/** Draws the key space as a bar that is divided among the groups. A range that moves has the colours of both. */
export function rangesCard(width: number, { scene: { ranges }, words }: Drawing): Content {
  const x = scaleBand(ranges.keys(), [52, width]).paddingInner(ranges.length > 24 ? 0 : 0.02);
  const size = x.bandwidth();
  const shapes = ranges.flatMap(({ from, to, group, leaders, move, isOrdered, keys }, place): Shape[] => {
    const box = { x: x(place) ?? 0, y: 4, width: size, height: 32 };
    const name = [`g${group}`, ...(size < 120 ? [] : leaders.map((host) => `★${host}`))].join(" ");
    const owner = move === undefined ? name : `g${move.from} → g${move.to} ${words.word("move", move.phase)}`;
    const bounds = [from && `≥ ${from}`, to && `< ${to}`].filter(Boolean).join(", ");
    const title = `${owner} ${bounds}`;
    // The bounds of a range of hashes tell a reader nothing.
    const line = [isOrdered ? bounds : "", keys.map((key) => words.name("key", key)).join(", ")]
      .filter(Boolean)
      .join(": ");
    const texts =
      size < 30
        ? {}
        : { text: fitted(owner, size - 6), lines: line === "" ? [] : [{ text: fitted(line, size - 6, SMALL) }] };
    const range = { id: `range ${from}`, look: `chip group range ${groupLook(group)}`, title, ...texts, ...box };
    if (move === undefined) return [range];
    return [range, { id: `move ${from}`, look: `chip moving ${groupLook(move.to)}`, ...box, y: 38, height: 6 }];
  });
  return { look: "", shapes: [label("name", words.say("picture-keys"), 0, 9), ...shapes], height: 46 };
}

/** Draws the latest requests in the order of the log, each with its id and with what the nodes made of it. */
export function requestsCard(width: number, { requests = [], words }: Drawing): Content {
  const chips = requests.toReversed().map((request) => {
    const { name, note } = words.request(request);
    return {
      id: `request ${request.entry}`,
      look: request.isRepeated ? "chip request repeated" : "chip request",
      text: name,
      lines: [{ text: note }],
      width: Math.max(REQUEST_WIDTH, widthOf(name) + 12),
      entry: request.entry,
    };
  });
  const row = rowOf("requests", chips, { x: 0, y: 24, width, height: 34 }, (one, other) => one.entry - other.entry);
  return { look: "", shapes: [label("name", words.say("picture-requests"), 0, 0), ...row], height: 63 };
}
