/**
 * Flaws of leases and of view changes, from public reports. Each schedule and each argument was written before any hunt
 * of its flaw. The schedules have three nodes, of which A is the primary of view 1, B of view 2 and C of view 3.
 */
import type { Protocol, ProtocolFlaw } from "../protocol.ts";

const LEASE_FLAWS: readonly ProtocolFlaw[] = [
  {
    name: "lease-checked-by-timer",
    rule: "A primary looks at the clock for each read, and does not leave it to a timer to notice the end of its lease.",
    source: "https://github.com/tikv/tikv/issues/964",
    changes: [
      [
        "function hasLease(): boolean {",
        "let leaseHeld = false;\nconst hasLease = () => leaseHeld;\nfunction checkLease() {",
      ],
      ["return running.length + 1 >= majority;", "leaseHeld = running.length + 1 >= majority;"],
      ["leaseEnds.get(from) ?? end));", "leaseEnds.get(from) ?? end));\ncheckLease();"],
      ["function sendHeartbeats(): void {", "function sendHeartbeats(): void {\ncheckLease();"],
    ],
    schedule:
      "A's disk stalls during a write, so that its timer and the messages of a view change wait for the lock. " +
      "B starts view 2 and acknowledges a write. A client then reads the old value from A.",
  },
  {
    name: "lease-on-wall-clock",
    rule: "A lease is measured on the monotonic clock.",
    source: "https://github.com/hashicorp/raft/issues/108",
    changes: [
      [
        "const leaseClock = (): number => host.clock.monotonic();",
        "const origin = host.clock.wall();\nconst leaseClock = (): number => (host.clock.wall() - origin) * 1000;",
      ],
    ],
    schedule:
      "A's wall clock is set back by 5 s or more, and A is cut off from the other nodes. " +
      "B starts view 2 and acknowledges a write. A client then reads the old value from A.",
  },
  {
    name: "lease-from-answer",
    rule: "A lease counts from the request that was granted, and not from the arrival of the grant.",
    source: "https://github.com/deventlab/d-engine/pull/401",
    changes: [["message.askedAt + LEASE", "leaseClock() + LEASE"]],
    schedule:
      "A Grant to A is delayed by 2 s, and A hears nothing else from the other nodes. B starts view 2 and " +
      "acknowledges a write. The Grant arrives, and within 600 ms a client reads the old value from A.",
  },
  {
    name: "grant-not-honoured",
    rule: "A backup takes part in no view change while its grant runs.",
    source: "https://github.com/baidu/braft/issues/202",
    changes: [["proposed > view && now() >= grantedUntil", "proposed > view"]],
    schedule:
      "B is cut off from A, and times out. C has just granted a lease to A, but joins view 2, and its " +
      "StartViewChange to A is lost. A client whose connection to A was reset writes at B. " +
      "Within 600 ms of C's grant, another client reads the old value from A.",
  },
  {
    name: "grant-forgotten-at-restart",
    rule: "A replica that restarts waits for as long as a grant from before its crash could run.",
    source: "https://github.com/tikv/tikv/issues/15035",
    changes: [["let grantedUntil = host.clock.monotonic() + GRANT;", "let grantedUntil = 0;"]],
    schedule:
      "B is cut off from A, and times out. C grants a lease to A, is killed for 50 ms, and returns cut off from A. " +
      "It joins view 2 at B's next StartViewChange. A client whose connection to A was reset writes at B. " +
      "Within 600 ms of C's grant, another client reads the old value from A.",
  },
];

const CLIENT_FLAWS: readonly ProtocolFlaw[] = [
  {
    name: "read-before-inherited-commit",
    rule: "A new primary answers reads only after it has committed the entries that it inherited.",
    source: "https://github.com/vesoft-inc/nebula/pull/1756",
    changes: [[" && commit >= inherited;", ";"]],
    schedule:
      "A acknowledges a write, and crashes before a backup learns that it is committed. B starts view 2. " +
      "C grants a lease at once, but its PrepareOk waits for its disk. In between, a client reads the old value from B.",
  },
  {
    name: "read-uncommitted",
    rule: "A read sees only committed entries.",
    source: "https://github.com/rethinkdb/rethinkdb/issues/3895",
    changes: [["log.read(key, commit)", "log.read(key)"]],
    schedule:
      "A is cut off from the other nodes. While its lease still runs, it appends a write, and another client reads " +
      "that value. B starts view 2 without the entry, and a later read returns the value from before it.",
  },
  {
    name: "pending-write-refused",
    rule: "A deposed primary does not tell a client that a write failed if the entry may survive.",
    source: "https://github.com/vesoft-inc/nebula/pull/3880",
    changes: [['uncertain("view-changed", "the next primary may have the entry")', "notPrimary()"]],
    schedule:
      "A sends a write to B, whose PrepareOk is lost, as are A's further messages. A joins B's view change, and " +
      "refuses the write. View 2 commits the entry, and a client reads it. The writer has either given up, or " +
      "its repeated write takes effect a second time, after another client's write.",
  },
];

const VIEW_FLAWS: readonly ProtocolFlaw[] = [
  {
    name: "own-log-kept",
    rule: "A new primary takes the best log that a majority offers, even if its own lacks some of those entries.",
    source: "https://github.com/apache/iggy/pull/3824",
    changes: [["await replaceLog(best.entries);", ""]],
    schedule: "A and C store a write that B misses. A acknowledges it and crashes. B starts view 2 without the write.",
  },
  {
    name: "view-not-saved",
    rule: "A replica saves a view before it takes part in the change to it.",
    source: "https://github.com/apache/iggy/pull/3767",
    changes: [["await saved.set({ view });", ""]],
    schedule:
      "A is cut off. C sends DoViewChange to B, is killed, and restarts in view 1. Now B is cut off instead of A. " +
      "C grants A a lease and stores a write, which A acknowledges. When B returns, the log of view 2 replaces the write.",
  },
  {
    name: "log-view-before-log",
    rule: "A replica saves that it has a view's log only after that log is durable.",
    source: "https://github.com/apache/zookeeper/pull/2028",
    changes: [
      [
        "await replaceLog(message.entries);\n      await saved.set({ view, logView: view });",
        "await saved.set({ view, logView: view });\nawait replaceLog(message.entries);",
      ],
    ],
    schedule:
      "A and B store an acknowledged write that C misses. A is cut off, and B starts view 2. C saves its log view, " +
      "and crashes before it appends. B is cut off instead of A. In the next view, C's log beats A's, and the write is lost.",
  },
  {
    name: "acknowledged-before-log-view",
    rule: "A backup acknowledges entries in a view only after it has saved that it has this view's log.",
    source: "https://github.com/tigerbeetle/tigerbeetle/pull/768",
    changes: [
      [
        "await replaceLog(message.entries);\n      await saved.set({ view, logView: view });",
        'await replaceLog(message.entries);\nconst values = { view, logView: view };\nhost.spawn("save", () => saved.set(values));',
      ],
    ],
    schedule:
      "A is cut off, and appends two writes alone. B starts view 2, and its StartView is lost. C grants a lease, B " +
      "appends a write, and only then gets C's RequestStartView. C acknowledges that log, and loses power before its " +
      "log view is saved. B acknowledges the write, and is cut off instead of A. A's longer log wins, and the write is lost.",
  },
  {
    name: "state-transfer-truncates",
    rule: "A replica that hears of a later view keeps its log and its log view until it has that view's log.",
    source: "https://github.com/Vanlightly/vsr-tlaplus#state-transfer-defect",
    changes: [
      [
        "await learnOfView(message.view);\n      if (message.view !== view) return;",
        "await beginStateTransfer(message.view);\nif (message.view !== view) return;",
      ],
      [
        "await learnOfView(message.view);\n      if (message.view !== view || !isNormal()) return;",
        "await beginStateTransfer(message.view);\nif (message.view !== view || !isNormal()) return;",
      ],
      [
        "function requestState(): void {",
        `async function beginStateTransfer(started: number): Promise<void> {
          if (started <= view) return;
          await enterView(started);
          await log.truncate(commit);
          await saved.set({ view, logView: view });
          logView = view;
        }
        function requestState(): void {`,
      ],
    ],
    schedule:
      "A acknowledges a write that C does not know to be committed. B starts view 2 with A, but A hears no more of " +
      "it. C gets only B's heartbeat, and truncates its log. B crashes before it sends NewState. " +
      "In the next view, C's log beats A's, and the write is lost.",
  },
  {
    name: "primary-resumes-view",
    rule: "A primary that sends entries before they are durable does not continue as the primary after a crash.",
    source: "https://github.com/memgraph/memgraph/issues/2369",
    changes: [
      [
        "if (isPrimary()) await lock.run(() => startViewChange(view + 1));",
        "if (isPrimary()) {\ninherited = log.entries.length;\nadvanceCommit();\n}",
      ],
    ],
    schedule:
      "A sends a write to both backups, and loses power before its own copy is durable. It returns within a second, " +
      "and gives the same op number to another write. The backups take that for a repetition, and acknowledge it. " +
      "A acknowledges the second write and crashes. View 2 has only the first.",
  },
  // The model cannot show this flaw to clients, by an argument from before any hunt of it. A message that is not sent
  // is like one that is lost, which the model tolerates, so no answer can be wrong. Acknowledgements are cumulative,
  // and writes do not wait for earlier entries, so the next write commits all before it. The promise of progress asks
  // only that a write succeeds after the healing, and after that write, reads succeed too. Clients see only a timeout
  // or a refusal, which the design may always give during faults.
  {
    name: "acknowledgement-not-repeated",
    rule: "A lost PrepareOk is made up for, even if no client writes again.",
    source: "https://github.com/vmware-archive/haret/pull/128",
    changes: [["if (message.commit < log.entries.length) acknowledge();", ""]],
  },
];

export const LEASES: Protocol = {
  name: "leases",
  design: "bench/protocols/leases/design.ts",
  flaws: [...LEASE_FLAWS, ...CLIENT_FLAWS, ...VIEW_FLAWS],
};
