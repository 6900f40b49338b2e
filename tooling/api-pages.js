/** Says what each page of the API reference puts first, and what it describes in full. */

/**
 * @typedef {object} ApiPage
 * @property {string} purpose continues a sentence that begins with the module's name
 * @property {string} guide
 * @property {Readonly<Record<string, string>>} essentials the names that templates, guides and examples use most, each
 *   with words that continue "use it to"
 * @property {Readonly<Record<string, readonly string[]>>} sections the names that the page describes in full, by the
 *   title of their section. Every other export is listed with the first sentence of its comment.
 */

/**
 * If several modules export a declaration that no page describes, the first of these pages has its sentence.
 *
 * @type {Readonly<Record<string, ApiPage>>}
 */
export const PAGES = {
  engine: {
    purpose: "is Faultline's LSM-tree storage engine, for real disks and simulated disks",
    guide: "[The storage engine](engine.md#use-it-as-a-library)",
    essentials: {
      openDatabase: "open or create a database",
      onDisk: "name its directory on this machine",
      Database: "read, write and iterate",
      WriteBatch: "make several changes atomically",
      SimulatedMachine: "cut the power under a database in a test",
    },
    sections: {
      "Opening a database": ["openDatabase", "openReadOnlyDatabase", "onDisk", "DatabaseSettings", "EngineOptions"],
      "Reading and writing": [
        "Database",
        "ReadOptions",
        "WriteOptions",
        "WriteBatch",
        "DatabaseIterator",
        "IteratorOptions",
        "Snapshot",
        "CheckpointOptions",
        "ReadOnlyDatabase",
      ],
      "A damaged database": ["DroppedEnd", "salvageDatabase", "SalvageReport", "LostRange"],
      "Power losses": ["SimulatedMachine", "SimulatedMachineOptions"],
    },
  },
  topologies: {
    purpose: "has the types and building blocks for your own design of a replicated store",
    guide: "[Writing a design](writing-a-design.md)",
    essentials: {
      defineDesign: "declare what your nodes do and promise",
      Host: "reach a node's clocks, files, network and random numbers",
      nodeNames: "list the nodes of the cluster",
      serveCalls: "call other nodes, and answer their calls",
      openLog: "keep a log on disk",
      openValues: "keep a few values on disk, such as an epoch",
      every: "repeat a step in the background",
      Mutex: "keep steps from overlapping",
      SECOND: "write a duration; there is also `MILLISECOND`",
      connectCoordinator: "elect a primary through a service like etcd",
      notPrimary: "send a client to another node",
      uncertain: "answer that an operation may have happened",
    },
    sections: {
      "A design": [
        "defineDesign",
        "Design",
        "Topology",
        "Protocol",
        "ReportState",
        "Role",
        "ClusterConfig",
        "nodeNames",
        "onLocalDisks",
        "MachineGroup",
        "groupNames",
      ],
      "Promises and faults": ["ModePromise", "IsolationLevel", "FaultModel", "FaultLimit", "tolerates"],
      Invariants: ["oneLeaderPerEpoch", "oneEntryPerIndex", "reportInvariant", "NodeReport"],
      "Answering clients": ["OperationHandler", "ClientOperation", "RequestTerms", "notPrimary", "failed", "uncertain"],
      "Calls between nodes": ["serveCalls", "createCaller", "Call", "Caller", "QuorumOptions", "serveMessages", "Send"],
      "Durable state": ["openLog", "DurableLog", "KeyEntry", "openValues", "DurableValues"],
      "Tasks and time": ["every", "waitUntil", "Condition", "Mutex", "KeyLocks", "LockMode", "SECOND"],
      Services: ["connectCoordinator", "Coordinator", "connectObjectStore", "ServiceClient"],
      "The machine": [
        "Host",
        "LocalHost",
        "Clock",
        "RandomStream",
        "TraceEvent",
        "Recorder",
        "Network",
        "Endpoint",
        "RequestOptions",
        "FileSystem",
        "FileHandle",
        "OpenFlag",
      ],
    },
  },
  workloads: {
    purpose: "tests queues, logs, locks and operations of your own",
    guide: "[Scenarios and workloads](scenarios.md#queues-locks-and-your-own-operations)",
    essentials: {
      defineWorkload: "declare operations, and how they are judged",
      queueWorkload: "test a queue with at-least-once delivery",
      logWorkload: "test an append-only log with offsets",
      lockWorkload: "test a lock with fencing tokens",
    },
    sections: {
      "Your own workload": ["defineWorkload", "WorkloadDefinition", "OperationDefinition", "ArgumentSources"],
      "Calls that depend on answers": ["WorkloadClient", "WorkloadCall"],
      Judges: ["SequentialModel", "KeyHistory", "WorkloadProblem"],
      "Ready-made workloads": [
        "queueWorkload",
        "QueueOperation",
        "logWorkload",
        "LogOperation",
        "lockWorkload",
        "LockOperation",
      ],
    },
  },
  scenarios: {
    purpose: "has the types and generators for your own scenarios: what clients do, and which faults occur",
    guide: "[Scenarios and workloads](scenarios.md)",
    essentials: {
      ScenarioFile: "look up the fields of a scenario",
      Plan: "look up the machines, clients and limits of a run",
      FaultDraft: "say which fault is injected where and when",
      SECOND: "write a duration; there is also `MILLISECOND`",
      writer: "add a client that overwrites a few keys",
      reader: "add a client that reads those keys",
      registerClients: "add clients that both read and write",
      drawFaults: "let the seed choose the faults",
    },
    sections: {
      "A scenario": ["ScenarioFile", "ExpectationDraft", "FINDING_KINDS", "PlanDraft", "Plan"],
      Clients: [
        "writer",
        "WriterOptions",
        "reader",
        "ReaderOptions",
        "canaryClient",
        "CanaryOptions",
        "registerClients",
        "RegisterOptions",
        "RegisterWeights",
        "ClientsOptions",
        "Range",
        "ClientPlan",
        "ClientStep",
        "ReadTarget",
        "Load",
      ],
      Faults: [
        "FaultDraft",
        "PlannedFault",
        "FaultSubject",
        "KEPT_PARTS",
        "Trigger",
        "UnusualSteps",
        "Step",
        "MessageStep",
        "CallStep",
        "EventStep",
        "drawFaults",
        "SwarmOptions",
      ],
      Machines: ["ClusterMachines", "DiskNumbers", "NetworkNumbers", "ObjectStoreNumbers", "MountPlan", "Spared"],
    },
  },
  test: {
    purpose: "runs designs and scenarios from vitest, node:test or jest",
    guide: "[Suites and CI](ci.md#test-runners)",
    essentials: {
      hunt: "search a design for bugs",
      assertHolds: "run many seeds of one scenario",
      assertCases: "check that the bugs of saved cases are gone",
    },
    sections: {
      Tests: [
        "hunt",
        "HuntOptions",
        "HuntResult",
        "ChecklistResult",
        "ChecklistCounts",
        "UnmetAssertion",
        "assertHolds",
        "AssertOptions",
        "FailureOptions",
        "assertCases",
        "CaseOptions",
        "CaseResult",
      ],
      "Single runs": [
        "planArbitrary",
        "runPlan",
        "PlanOptions",
        "PlanResult",
        "Verdict",
        "DataResult",
        "HarmResult",
        "UNTESTED_REASONS",
      ],
    },
  },
  node: {
    purpose: "runs unmodified Node programs on simulated machines",
    guide: "[Node programs](node-programs.md)",
    essentials: {
      simulate: "run your programs and a test, once for each seed",
      SimulateOptions: "choose the programs, the seeds and the network",
      Sim: "inject faults, and check what clients saw",
    },
    sections: {
      "Starting a simulation": ["simulate", "SimulateOptions", "NodeOptions", "SimulationReport", "SimulationError"],
      "Inside the test": [
        "Sim",
        "RandomFaultOptions",
        "FaultKind",
        "Moment",
        "MomentOptions",
        "OperationToRecord",
        "Outcome",
      ],
    },
  },
  crash: {
    purpose: "tests whether the files that a library saves survive a crash",
    guide: "[Crash testing](crash-testing.md)",
    essentials: {
      crashTest: "crash your code at every change to its files",
      CrashTestOptions: "say what to save, and how to check it",
    },
    sections: {
      "The test": [
        "crashTest",
        "CrashTestOptions",
        "WorkloadContext",
        "CheckContext",
        "SavePromise",
        "FileSystemModel",
      ],
      Results: ["CrashTestReport", "CrashTestError"],
    },
  },
  server: {
    purpose: "turns an ordinary server into a design",
    guide: "[The guide to servers](servers.md)",
    essentials: {
      serverDesign: "test a server",
      StartOptions: "say how to start that server",
      ServerOptions: "say how to read and write",
    },
    sections: {
      "Starting a server": ["serverDesign", "StartOptions", "CompiledOptions", "StartingNode", "StaleFiles"],
      Operations: ["ServerOptions", "WorkloadServerOptions", "AdapterMethod", "AdapterResult"],
      "Ready protocols": ["redisProtocol", "etcdProtocol", "natsProtocol", "postgresProtocol"],
      Databases: ["installedPostgres", "PostgresOptions", "DatabaseServer"],
      Requests: ["ServerClient", "HttpReply", "RedisReply", "RedisValue", "ServerConnection"],
      "PostgreSQL's protocol": ["PostgresClient", "PostgresValue", "PostgresReply", "PostgresLogin"],
      Operators: ["Operator", "StartChanges", "NodeFiles"],
    },
  },
  wasi: {
    purpose: "turns a program that is compiled for WASI into a design",
    guide: "[Languages](languages.md#maelstroms-protocol-and-wasi)",
    essentials: { wasiDesign: "test a program that speaks Maelstrom's protocol" },
    sections: { "Maelstrom's protocol": ["wasiDesign", "WasiOptions"] },
  },
  checkers: {
    purpose: "reads recorded histories and checks their consistency",
    guide: "[Checking histories](checking.md#for-programs)",
    essentials: {
      parseHistory: "read a history from text",
      models: "look up a model by its name",
      judge: "check a history against a model",
      findHarms: "tell lost writes from stale reads",
    },
    sections: {
      "Reading a history": ["parseHistory", "ReadOptions", "operationsOf", "HistoryEntry"],
      "Checking it": [
        "models",
        "judge",
        "CheckOptions",
        "CountedCheckResult",
        "CheckResult",
        "Violation",
        "findHarms",
        "HarmsResult",
        "HistoryHarm",
      ],
    },
  },
  messages: {
    purpose: "turns the messages in results into English or Chinese text",
    guide: "[Checking histories](checking.md#for-programs)",
    essentials: { render: "turn the message of a violation into a sentence" },
    sections: { Rendering: ["render", "Language"] },
  },
  "abstract-level": {
    purpose: "gives the storage engine the interface of the package abstract-level",
    guide: "[The storage engine](engine.md#with-abstract-level)",
    essentials: { FaultlineLevel: "replace `classic-level` or `level`" },
    sections: { "The database": ["FaultlineLevel", "FaultlineLevelOptions", "ClassicLevel"] },
  },
};

/**
 * Members that serve the built-in designs or rare needs, by the name of their type. The reference has only their names.
 *
 * @type {Readonly<Record<string, readonly string[]>>}
 */
export const RARE_MEMBERS = {
  Topology: [
    "ordersAllWrites",
    "tracesChanges",
    "complexity",
    "wasiProgram",
    "copies",
    "electorates",
    "takeover",
    "onCall",
    "survey",
    "leftovers",
    "idlePackets",
  ],
  RequestTerms: ["earlier", "session", "sequence", "received", "relay"],
  Host: ["witness"],
  Recorder: ["stored", "show"],
  LocalHost: ["standalone", "memory"],
  FileSystem: ["syncsSlowly", "statfs", "watch", "reserve", "reservation"],
  FileHandle: ["inode", "tryRead", "allocate", "setAppend", "lock"],
  KeyLocks: ["size", "tryAcquire"],
  Plan: ["chanceSeed", "salt", "branch"],
  ClientPlan: ["machine", "keepAlive", "healthChecks"],
  Database: [
    "open",
    "lookup",
    "deleteObsoleteFiles",
    "obsoleteFiles",
    "settled",
    "fullDisk",
    "version",
    "lastSequence",
    "syncedSequence",
  ],
  ReadOnlyDatabase: ["version", "lastSequence", "manifestName", "lookup", "verify"],
  DatabaseSettings: ["parts"],
  WriteBatch: ["hasValues", "encoded", "seal", "isSealed"],
};
