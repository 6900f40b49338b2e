/** Exports a run for Perfetto, and loads the file with the parser that Chrome's DevTools have for the same format. */
import { readFileSync } from "node:fs";
import { TraceModel } from "@paulirish/trace_engine";

/** @param {import("./classroom.js").Tools} tools */
export async function loadExportedTrace({ check, say, open, address }) {
  const page = await open();
  await page.goto(`${address}#m1/0/primary-crash/wal-stream:async/1/story`);
  await page.waitForSelector(".story");
  await page.getByText(say("told-details")).click();
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: say("run-perfetto") }).click(),
  ]);
  const { traceEvents } = JSON.parse(readFileSync(await download.path(), "utf8"));
  await page.close();

  const model = TraceModel.Model.createWithAllHandlers();
  await model.parse(traceEvents);
  const { Meta, Renderer } = model.parsedTrace().data;
  const names = [...Meta.processNames.values()].map(({ args }) => args.name);
  check(
    "the parser finds each node",
    ["node-1", "node-2", "node-3"].every((node) => names.includes(node)),
    names,
  );
  // The parser leaves out an event that overlaps another of its thread without lying inside it, as Perfetto does.
  const placed = traceEvents.filter((event) => Renderer.entryToNode.has(event));
  const timed = traceEvents.filter(({ ph }) => ph !== "M");
  check("it places every event on a thread", timed.length > 100 && placed.length === timed.length, [
    placed.length,
    timed.length,
  ]);
}
