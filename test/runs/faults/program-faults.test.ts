// @module-tag slow
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { SA, SIGNAL } from "../../../programs/linux/abi/signals.ts";
import { packWords } from "../../../programs/linux/abi/words.ts";
import { designOfServer } from "../../../programs/server/adapter/server-design.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { listChecklist } from "../../../scenarios/checklist/checklist.ts";
import { beginProfile } from "../../../scenarios/profile/design-profile.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { createScriptedProgram } from "../../programs/linux/support/linux-world.ts";
import { chooseByName, startProgram } from "../../programs/linux/support/scripted-programs.ts";
import { designScriptedStore } from "../../programs/linux/support/scripted-store.ts";
import type { Script, ScriptedThread, Steps } from "../../programs/linux/support/scripted-thread.ts";
import { fault, run } from "../../programs/node/hosted/support.ts";

const idle: Script = function* (thread) {
  yield* thread.call("pause");
};

const supervisor: Script = function* (thread) {
  for (;;) yield* thread.awaitChild(yield* startProgram(thread, "store"));
};

/** Starts a helper and the store, and exits when the store has ended. */
function createScript(status: number): Script {
  return function* (thread) {
    yield* startProgram(thread, "helper");
    yield* thread.awaitChild(yield* startProgram(thread, "store"));
    yield* thread.call("exit_group", status);
  };
}

/** Leaves a helper and the store behind as daemons. */
const starterOfDaemons: Script = function* (thread) {
  yield* startProgram(thread, "helper");
  yield* startProgram(thread, "store");
  yield* thread.call("exit_group", 0);
};

/** @param fail what the store does at the second of the three writes, which come at 10, 20 and 30 ms */
function designUnder(main: Script, fail?: Script): Design {
  function* serve(thread: ScriptedThread, key: string): Steps {
    if (key !== "k2" || fail === undefined) return;
    // It fails only once, so that the final reads succeed.
    if ((yield* thread.attempt("mkdir", "failed", 0o700)) === 0) yield* fail(thread);
  }
  return designScriptedStore({ start: chooseByName({ scripted: main, helper: idle }), serve });
}

const kill = (program: string, lasts = 100) => fault(15, lasts, { kind: "kill-process", program });
const pause = (program: string) => fault(15, 100, { kind: "pause-process", program });
const exitWith3: Script = function* (thread) {
  yield* thread.call("exit_group", 3);
};
const abort = raise(SIGNAL.SIGABRT);

const breakPipe: Script = function* (thread) {
  const { reader, writer } = yield* thread.openPipe();
  yield* thread.call("close", reader);
  yield* thread.attempt("write", writer, "x", 1);
};
const missAlarm: Script = function* (thread) {
  yield* thread.call("setitimer", 0, packWords(0, 0, 0, 1));
  yield* idle(thread);
};

function raise(signal: number): Script {
  return function* (thread) {
    yield* thread.call("kill", yield* thread.call("getpid"), signal);
  };
}

function summarize({ verdict, writes, events }: Awaited<ReturnType<typeof run>>) {
  const ends = events.map(({ kind }) => kind).filter((kind) => /^host-(stopped|killed|crashed)$/.test(kind));
  return { verdict, served: writes.map(({ outcome }) => outcome === "ok"), ends };
}

describe("a kill of one program", () => {
  test("leaves the node running if its supervisor starts the program again", async () => {
    const result = await run(designUnder(supervisor), [kill("store")]);
    expect(summarize(result)).toEqual({ verdict: "holds", served: [true, true, true], ends: [] });
    expect(result.faults).toMatchObject([{ fate: "fired" }]);
  });

  test("of the supervisor lets the server go on, until the whole node is restarted", async () => {
    const result = await run(designUnder(supervisor), [kill("scripted")]);
    expect(summarize(result)).toEqual({ verdict: "holds", served: [true, true, true], ends: ["host-killed"] });
    expect(result.events).toContainEqual({ kind: "program-not-restarted", program: "scripted" });
  });

  test.each([0, 137])("is no crash, although the start script then exits with %i", async (status) => {
    const result = await run(designUnder(createScript(status)), [kill("store")]);
    expect(summarize(result)).toMatchObject({ verdict: "holds", ends: ["host-stopped"] });
  });

  test.each([0, 100])("that nothing starts again ends after %i ms with a restart of the node", async (lasts) => {
    const result = await run(designUnder(createScript(0)), [kill("helper", lasts)]);
    expect(summarize(result)).toEqual({ verdict: "holds", served: [true, true, true], ends: ["host-killed"] });
  });

  test("does not restart a node that another fault keeps down", async () => {
    const { events } = await run(designUnder(supervisor), [kill("scripted", 10), fault(18, 100, { kind: "kill" })]);
    const turns = events.filter(({ kind }) => kind === "fault-ended" || kind === "host-started");
    expect(turns.map((event) => event["fault"] ?? "start").slice(-3)).toEqual(["kill-process", "start", "kill"]);
  });

  test("does not excuse the abort of another program", async () => {
    expect((await run(designUnder(supervisor, abort), [kill("scripted")])).kinds).toContain("node-crashed");
  });

  test("that the node does not run is reported with its name, and is not traced", async () => {
    const { tested, events } = await run(designUnder(supervisor), [kill("stroe")]);
    expect(tested.missedFaults).toMatchObject([{ reason: "no-program", lacks: "stroe" }]);
    expect(events.filter(({ kind }) => kind === "fault-began")).toEqual([]);
  });

  test("spares a program on standard input, whose open operation its next start would never answer", async () => {
    const store: Script = function* (thread) {
      const [line, data] = [Buffer.alloc(8192), new Map<string, string | undefined>()];
      for (;;) {
        const text = line.toString("utf8", 0, yield* thread.call("read", 0, line, line.length));
        const { op, key, value } = (JSON.parse(text) as { operation: { op: string; key: string; value?: string } })
          .operation;
        if (op === "write") data.set(key, value);
        const reply = `${JSON.stringify({ ok: true, ...(op === "read" && { value: data.get(key) }) })}\n`;
        yield* thread.sleep(8 * MILLISECOND);
        yield* thread.call("write", 1, reply, reply.length);
      }
    };
    const program = createScriptedProgram(chooseByName({ scripted: supervisor, store }));
    const result = await run(designOfServer(program, { port: "stdin" }), [kill("store")]);
    expect(summarize(result)).toEqual({ verdict: "holds", served: [true, true, true], ends: [] });
  });

  test("counts as a kill of its node in the fault model", async () => {
    const design = { ...designUnder(supervisor), faultModel: tolerates("pause") };
    const { faults } = await run(design, [kill("store"), pause("store")], 1, undefined, { unbounded: false });
    expect(faults.map(({ fate }) => fate)).toEqual(["withheld", "fired"]);
  });
});

describe("a pause of one program", () => {
  const measureSecondWrite = async (program: string): Promise<number> => {
    const { verdict, writes } = await run(designUnder(supervisor), [pause(program)]);
    expect(verdict).toBe("holds");
    return writes[1].completed - writes[1].invoked;
  };

  test("holds up only that program", async () => {
    expect(await measureSecondWrite("store")).toBeGreaterThan(90 * MILLISECOND);
    expect(await measureSecondWrite("scripted")).toBeLessThan(10 * MILLISECOND);
  });

  test("fails only the calls that signal(7) lists for SIGSTOP, and ends with SIGCONT", async () => {
    const results: Record<string, number | string> = {};
    const timeout = packWords(0, 300 * MILLISECOND);
    const calls: Record<string, (thread: ScriptedThread) => Steps<number | string>> = {
      *epoll(thread) {
        return yield* thread.attempt("epoll_wait", yield* thread.call("epoll_create1"), Buffer.alloc(12), 1, 300);
      },
      sigtimedwait: (thread) => thread.attempt("rt_sigtimedwait", packWords(0), 0, timeout, 8),
      poll: (thread) => thread.attempt("poll", 0, 0, 300),
      sleep: (thread) => thread.attempt("nanosleep", timeout),
    };
    const helper: Script = function* (main) {
      for (const [name, call] of Object.entries(calls))
        yield* main.startThread(function* (thread) {
          results[name] = yield* call(thread);
        });
      yield* main.handle(SIGNAL.SIGCONT, function* () {});
      results["pause"] = yield* main.attempt("pause");
      yield* idle(main);
    };
    await run(designScriptedStore({ start: chooseByName({ scripted: createScript(0), helper }) }), [pause("helper")]);
    expect(results).toEqual({ epoll: "EINTR", sigtimedwait: "EINTR", poll: 0, sleep: 0, pause: "EINTR" });
  });

  test("does not protect it from its supervisor, and spares its next start", async () => {
    const impatient: Script = function* (thread) {
      const first = yield* startProgram(thread, "store");
      yield* thread.sleep(200 * MILLISECOND);
      yield* thread.call("kill", first, SIGNAL.SIGKILL);
      yield* thread.awaitChild(first);
      yield* supervisor(thread);
    };
    const { operations } = await run(designUnder(impatient), [{ ...pause("store"), lasts: SECOND }]);
    const read = operations.find(({ by, readOnly }) => by === "client" && readOnly);
    expect(read?.outcome).toBe("ok");
    expect((read?.completed ?? Infinity) - (read?.invoked ?? 0)).toBeLessThan(10 * MILLISECOND);
  });
});

describe("without a fault", () => {
  test("daemons that a script has left behind serve", async () => {
    expect(summarize(await run(designUnder(starterOfDaemons)))).toMatchObject({ verdict: "holds", ends: [] });
  });

  test("a helper that fails after its script has exited, and before the server listens, is no crash", async () => {
    const helper: Script = function* (thread) {
      yield* thread.sleep(10 * MILLISECOND);
      yield* exitWith3(thread);
    };
    const store: Script = (thread) => thread.sleep(20 * MILLISECOND);
    const design = designScriptedStore({ start: chooseByName({ scripted: starterOfDaemons, helper, store }) });
    expect(summarize(await run(design))).toEqual({ verdict: "holds", served: [true, true, true], ends: [] });
  });

  test.each([
    ["a script that exits with 0", createScript(0)],
    ["daemons", starterOfDaemons],
  ])("a helper of %s does not hide the end of the server", async (_name, main) => {
    const { kinds, events } = await run(designUnder(main, exitWith3));
    expect(kinds).toEqual(["node-crashed"]);
    expect(events).toContainEqual(expect.objectContaining({ kind: "program-ended", status: 3 }));
  });

  test.each([
    ["status 3 in store", exitWith3],
    ["SIGABRT in store", abort],
    ["SIGPIPE in store", breakPipe],
    ["SIGALRM in store", missAlarm],
    ["SIGTERM in store", raise(SIGNAL.SIGTERM)],
    ["SIGKILL in store", raise(SIGNAL.SIGKILL)],
  ])("a supervisor does not hide %s", async (error, fail) => {
    const { findings } = await run(designUnder(supervisor, fail));
    expect(findings).toMatchObject([{ kind: "handler-panicked", message: { params: { error } } }]);
  });

  test.each(["SIGHUP", "SIGKILL"] as const)("a server may die of the %s of its supervisor", async (name) => {
    const restarting: Script = function* (thread) {
      const first = yield* startProgram(thread, "store");
      yield* thread.sleep(200 * MILLISECOND);
      yield* thread.call("kill", first, SIGNAL[name]);
      expect(yield* thread.awaitChild(first)).toBe(SIGNAL[name]);
      yield* supervisor(thread);
    };
    // As many servers do, it raises the signal again after it has cleaned up.
    const store: Script = (thread) => thread.handle(SIGNAL.SIGHUP, raise(SIGNAL.SIGHUP), SA.RESETHAND);
    const design = designScriptedStore({ start: chooseByName({ scripted: restarting, store }) });
    expect((await run(design)).verdict).toBe("holds");
  });

  test("a server may end with any status after its supervisor has asked it to stop", async () => {
    const stopping: Script = function* (thread) {
      const first = yield* startProgram(thread, "store");
      yield* thread.sleep(200 * MILLISECOND);
      yield* thread.call("kill", first, SIGNAL.SIGTERM);
      expect(yield* thread.awaitChild(first)).toBe(3 << 8);
      yield* supervisor(thread);
    };
    const store: Script = (thread) => thread.handle(SIGNAL.SIGTERM, exitWith3);
    const design = designScriptedStore({ start: chooseByName({ scripted: stopping, store }) });
    expect((await run(design)).verdict).toBe("holds");
  });
});

describe("the checklist", () => {
  async function listItems(given: Design) {
    const design = checkedTopology("store", given);
    const survey = await beginProfile(design, { drain: new NodeDrain() });
    const items = listChecklist(design, survey, 0).filter(({ kind }) => kind === "check-process");
    return { design, survey, plans: items.map(({ scenario, seed }) => drawPlan(scenario, design.id, seed)) };
  }

  test("kills and pauses each long-lived program, and a correct node holds", async () => {
    const { design, survey, plans } = await listItems(designUnder(createScript(0)));
    expect(survey.programs).toMatchObject([
      { name: "scripted", job: "supervisor", nodes: ["n0"] },
      { name: "helper", job: "helper", nodes: ["n0"] },
      { name: "store", job: "server", nodes: ["n0"] },
    ]);
    expect(new Set(plans.map(({ faults }) => JSON.stringify(faults[0]?.fault))).size).toBe(6);
    for (const plan of plans) {
      const report = await runPlanOn(design, plan, { drain: new NodeDrain() });
      expect(report).toMatchObject({ verdict: "holds", faults: [{ fate: "fired" }] });
    }
  });

  test("only pauses a node's only program, because its kill is that of the node", async () => {
    const { plans } = await listItems(designScriptedStore({}));
    expect(plans.map(({ faults }) => faults.map(({ fault }) => fault.kind))).toEqual([["pause-process"]]);
  });
});
