/** Checks what a user is told about a program that fails, or that needs what is not simulated. */
import { readFileSync, writeFileSync } from "node:fs";
import { check } from "../package/tools.js";
import { pattern, saying } from "../support/bundled-saying.js";
import { UNDECIDED } from "./project.js";

const STACK = /apply_entry \(failures\.c:\d+\) ← replay_log \(failures\.c:\d+\) ← main/;
const USAGE_ERROR = 254;

/** What the output must have for each way in which failures.c fails. */
export const FAILURES = {
  quick: {
    "handled-fault": [/ended with SIGSEGV/, STACK],
    msgget: [/made the system call msgget, which Faultline does not simulate/],
    io_uring: [/asked for io_uring.*configure it to use epoll/],
    mapping: [/asked for a mapping of more than 1 TiB.*configure a smaller one/],
    loop: [/computed for 3 s without a system call/, STACK, /last on stdout: “replaying”; last on stderr: “applying”/],
  },
  others: {
    fault: [/ended with SIGSEGV/, STACK],
    abort: [/ended with SIGABRT/, STACK],
    leak: [/uses more than 1 GiB of memory/, STACK],
    "counting-spin": [/computed for 3 s without a system call/, STACK],
    multicast: [/asked for multicast or broadcast.*list the peers/],
    probe: [
      /its first error: “error: no plugin”; it has listened on 0\.0\.0\.0:7946.*asked for the system call get_mempolicy/,
    ],
    ipv6: [/it had asked for IPv6/, /socket: Address family not supported/],
    collapse: [/it had asked for fallocate with the mode 8/, STACK],
  },
};

/**
 * @param {import("./project.js").Project} project
 * @param {Record<string, RegExp[]>} failures
 */
export function checkFailures(project, failures, compiler = "cc") {
  const program = project.compile("failures", `${compiler} -g programs/failures.c`);
  for (const [how, patterns] of Object.entries(failures)) {
    const { status, text } = project.replay(project.design(program, { args: [how] }), ["--all"]);
    check(
      `with ${compiler}, '${how}' is named and undecided`,
      status === UNDECIDED && patterns.every((each) => each.test(text)),
      text,
    );
  }
}

/** @param {import("./project.js").Project} project */
export function checkCrashStory(project) {
  const program = project.compile("crashing", "cc -g -pthread programs/store.c programs/restart-crash.c");
  const { status, text } = project.replay(project.design(program));
  const parts = ["SIGSEGV", "read_header (restart-crash.c:6) ← recover", "the header is missing", "loading part 5"];
  check(
    "the story of a crash has its stack and the last line of each stream",
    status === 1 && parts.every((part) => text.includes(part)),
    text,
  );
}

/** @param {import("./project.js").Project} project */
export function checkHangStory(project) {
  const program = project.compile("hanging", "cc -g -pthread programs/store.c programs/restart-hang.c");
  const { status, text } = project.replay(project.design(program));
  const parts = [
    saying("event-program-not-listening", { port: 8080 }),
    saying("event-program-waits-thread-at", { call: "futex", frames: /recover \(restart-hang\.c:14\)/ }),
    saying("event-program-waits-thread-at", { call: "futex", frames: /replay_log \(restart-hang\.c:7\)/ }),
  ];
  check(
    "the story of a hung start has the stack of each thread",
    status === 1 && parts.every((part) => part.test(text)),
    text,
  );
}

/** @param {import("./project.js").Project} project */
export function checkCallLog(project) {
  const design = project.design(project.compile("store", "cc -pthread programs/store.c"));
  const { text } = project.replay(design, ["--syscalls"]);
  const [fingerprint = "no fingerprint"] = /fingerprint( \w{4}){4}/.exec(project.replay(design).text) ?? [];
  check("--syscalls shows the calls of a server", /ms n0 \[pid \d+\] bind\(\d+, \{[^}]*htons\(8080\)/.test(text), text);
  check("it changes no fingerprint", text.includes(fingerprint), text);
  const failing = project.design(project.compile("failures", "cc programs/failures.c"), { args: ["msgget"] });
  const stopped = project.replay(failing, ["--syscalls"]).text;
  check("it shows the call at which a run has ended", /msgget\([^)]* <unfinished/.test(stopped), stopped);
}

/** @param {import("./project.js").Project} project */
export function checkPanics(project) {
  for (const strategy of ["unwind", "abort"]) {
    const { text } = project.replay(
      project.design(project.compile("panic", `rustc -g -C panic=${strategy} programs/panic.rs`)),
      ["--all"],
    );
    const isTold =
      text.includes("index out of bounds") && /apply_entry \(panic\.rs:2\) ← \S*main \(panic\.rs:6\)/.test(text);
    check(`a panic of Rust with '${strategy}' shows its message and stack`, isTold, text);
  }
}

/** @param {import("./project.js").Project} project */
export function checkAssertions(project, compiler = "cc") {
  const program = project.compile("assertions", `${compiler} -pthread programs/store.c programs/assertions.c`);
  const { status, text } = project.replay(project.design(program), ["--all"]);
  const isReported = (/** @type {string} */ whose) => {
    const assertion = { type: "Always", statement: `of the ${whose}`, place: /report \(assertions\.c:\d+\)/ };
    return saying("event-assertion-broken", assertion).test(text);
  };
  check(
    `assertions that ${compiler}'s library would buffer are findings, also in a forked process`,
    status === 1 && isReported("parent") && isReported("child"),
    text,
  );
}

/** @param {import("./project.js").Project} project */
export function checkSurvivedFailures(project) {
  const worker = project.compile("worker", "cc -g -pthread programs/store.c programs/worker-crash.c");
  const crashed = project.replay(project.design(worker));
  const crash = { error: /SIGSEGV in a forked process/, frames: /compact \(worker-crash\.c:\d+\).*?/ };
  check(
    "the crash of a forked process is a finding with its stack",
    crashed.status === 1 &&
      pattern`${saying("event-part-failed-process-at", crash)}|${saying("finding-handler-panicked", crash)}`.test(
        crashed.text,
      ),
    crashed.text,
  );
  const program = project.compile("thread-panic", "rustc -g programs/thread-panic.rs");
  const { text } = project.replay(project.design(program), ["--all"]);
  const panic = { error: /\S+ index out of bounds[^”]*/, frames: /\S*apply_entry \(thread-panic\.rs:2\).*?/ };
  check(
    "a panic that ends only a thread is reported with its stack",
    saying("event-part-failed-thread-at", panic).test(text),
    text,
  );
  check("it does not explain a later exit", text.includes("ended with status 3: giving up"), text);
  check(
    "a line that only looks like a panic is none",
    !saying("event-part-failed-thread", { error: /a_client.*?/ }).test(text),
    text,
  );
  const silent = project.replay(project.design(program, { args: ["silent"] }), ["--all"]).text;
  check(
    "a panic is seen without its message",
    saying("event-part-failed-thread-at", { error: "a panic of Rust", frames: /.*apply_entry.*?/ }).test(silent),
    silent,
  );
}

/** @param {import("./project.js").Project} project */
export function checkRefusals(project) {
  const refuses = (
    /** @type {string} */ program,
    /** @type {string} */ why,
    /** @type {RegExp} */ message,
    env = {},
  ) => {
    const { status, text } = project.replay(project.design(program), [], { env });
    check(`a program is refused ${why}`, status === USAGE_ERROR && message.test(text), text);
  };
  const program = project.compile("failures", "cc programs/failures.c");
  refuses(program, "without a C compiler", saying("linux-no-compiler"), {
    PATH: "",
    XDG_CACHE_HOME: `${project.cache}-empty`,
  });
  const forArm = readFileSync(program);
  forArm.writeUInt16LE(183, 18);
  writeFileSync(program, forArm);
  refuses(program, "if it is for another processor", saying("linux-no-executable"));
  project.compile("libextra.so", "cc -shared -xc /dev/null");
  refuses(
    project.compile("linked", `cc programs/failures.c -Wl,--no-as-needed -L${project.folder} -lextra`),
    "without its library",
    saying("linux-no-library", { name: "libextra.so" }),
  );
}
