/** Runs servers in Python, Java and native Go, most of them variants of the templates. */
import { execSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { provideCompilers } from "../../tooling/programs/compilers.js";
import { check } from "../package/tools.js";
import { pattern, saying } from "../support/bundled-saying.js";

/** @typedef {import("./project.js").Project} Project */

const HANDLER_PANIC = pattern`${saying("story-title-handler-panicked")}|${saying("story-title-handler-panicked")}|${saying("event-handler-panicked")}`;

/** The copy of a template, in a folder of the project. */
class Server {
  /**
   * @param {Project} project
   * @param {string} template
   * @param {string} name of the folder
   */
  constructor(project, template, name) {
    this.project = project;
    this.folder = join(project.folder, name);
    this.copy(template);
  }

  /** @param {string} template */
  copy(template) {
    cpSync(join(import.meta.dirname, "../../cli/project/templates", template), this.folder, { recursive: true });
  }

  /** @param {Readonly<Record<string, string>>} files */
  write(files) {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, name)), { recursive: true });
      writeFileSync(join(this.folder, name), content);
    }
  }

  /**
   * @param {string} name
   * @param {string | RegExp} old
   * @param {string} replacement
   */
  edit(name, old, replacement) {
    const content = readFileSync(join(this.folder, name), "utf8");
    const edited = content.replace(old, replacement);
    if (edited === content) throw new Error(`${name} lacks ${old}`);
    this.write({ [name]: edited });
  }

  /**
   * @param {string} interpreter
   * @param {readonly string[]} args
   */
  startWith(interpreter, args) {
    this.edit("design.mjs", /new URL\(.*\)/, JSON.stringify(interpreter));
    this.edit("design.mjs", "args: [", `args: () => [...${JSON.stringify(args)}, `);
  }

  /** @param {string} command */
  build(command, env = {}) {
    execSync(command, { cwd: this.folder, env: { ...process.env, ...env } });
  }

  /** Returns the fingerprint. @param {string} title */
  checkSafe(title) {
    const { status, text } = this.project.replay(join(this.folder, "design.mjs"));
    const fingerprint = /fingerprint ([\da-f ]{19})/.exec(text)?.[1];
    check(title, status === 0 && fingerprint !== undefined, text);
    return fingerprint;
  }

  /**
   * @param {string} title
   * @param {readonly RegExp[]} expected
   */
  checkFinding(title, ...expected) {
    const { status, text } = this.project.replay(join(this.folder, "design.mjs"));
    check(title, status === 1 && expected.every((pattern) => pattern.test(text)), text);
  }
}

/**
 * @param {Project} project
 * @param {string} template
 * @param {(server: Server) => void} prepare
 */
function checkMoved(project, template, prepare) {
  const first = new Server(project, template, template);
  const moved = new Server(project, template, `a/longer path/${template}`);
  moved.write({ "cases/one.json": "{}", "out/hunt.html": "", "__pycache__/store.pyc": "", "test_store.py": "" });
  const [one, other] = [first, moved].map((server) => {
    prepare(server);
    return server.checkSafe(`${template} is safe`);
  });
  check(
    "its run is the same in another process, in another folder, and beside other files",
    one === other,
    `${one}, ${other}`,
  );
  return first;
}

/** @param {Project} project */
export function checkPython(project) {
  const server = checkMoved(project, "python-server", (each) => {
    each.build("/usr/bin/python3 -m venv --without-pip .venv");
    each.build('cd .venv/lib/*/site-packages && echo "import ssl; LIMIT = 5" > installed.py');
    each.write({ "limits.py": "from installed import LIMIT" });
    each.edit("store.py", "MAX_APPENDED = 32", "from limits import LIMIT as MAX_APPENDED");
  });
  server.edit("store.py", "for line in lines:", "for line in lines[10**6]:");
  server.checkFinding("an uncaught exception is a crash", /IndexError/, /recover \(store.py:\d+\) ← __init__/);

  const threaded = new Server(project, "python-server", "python-module");
  threaded.startWith("python3", ["-m", "store"]);
  threaded.edit("design.mjs", "port:", `env: { PYTHONPATH: "python-module" }, port:`);
  threaded.edit("store.py", "self.appended += 1", "self.appended += 1; assert self.appended != 9");
  threaded.checkFinding("so is one that ends a thread", HANDLER_PANIC, /commit \(store.py:\d+\) ← answer/);

  const forking = new Server(project, "python-server", "python-fork");
  const fail = "import http.client, multiprocessing\ndef fail(): raise http.client.RemoteDisconnected()\n";
  forking.edit("store.py", "MAX_APPENDED = 32", `${fail}multiprocessing.Process(target=fail).start()\n$&`);
  forking.checkSafe("a subclass of ConnectionResetError may end a forked process");
  forking.edit("store.py", "http.client.RemoteDisconnected", "KeyError");
  forking.checkFinding("another exception may not", /KeyError/, /fail \(store.py:\d+\)/);

  const outlived = new Server(project, "python-server", "python-outlived");
  outlived.write({
    "main.py": `import signal, store, sys, threading, traceback
signal.signal = lambda *_: None
threading.Thread(target=store.main, args=sys.argv[1:]).start()
try: {}[1]
except KeyError: traceback.print_exc()`,
  });
  outlived.edit("design.mjs", /store\.py"/, 'main.py"');
  outlived.checkSafe("the main thread may print an exception that it has caught, and end");
  outlived.edit("main.py", "except KeyError", "except OSError");
  outlived.checkFinding("an uncaught one counts although another thread goes on", HANDLER_PANIC, /KeyError/);
}

/** @param {Project} project */
export function checkPythonUpgrade(project) {
  const server = new Server(project, "python-server", "python upgrade");
  server.edit("store.py", /^/, "\uFEFFimport version\r\n");
  server.write({
    "version.py": 'print("version two")',
    "old/store.py": readFileSync(join(server.folder, "store.py"), "utf8"),
    "old/version.py": 'print("version one")',
    "side.py": 'import socket\nprint("side listens")\nsocket.create_server(("", 1)).accept()',
  });
  const options = `nodes: ["n0", "side"], clients: ["n0"], programs: { side: new URL("./side.py", import.meta.url) },
    upgradeFrom: new URL("./old/store.py", import.meta.url),`;
  server.edit("design.mjs", "nodes: 1,", options);
  const design = join(server.folder, "design.mjs");
  const replay = () => project.faultline(["replay", "rolling-upgrade", "--design", design, "--seed", "1", "--all"]);

  const logged = "try: {}[1]\n        except KeyError: import traceback; traceback.print_exc()\n        sys.exit(1)";
  server.edit("old/store.py", "os._exit(0)", logged);
  const clean = replay();
  const lines = ["side listens", "version one", "version two"];
  check(
    "each script has its own modules",
    lines.every((line) => clean.text.includes(line)),
    clean.text,
  );
  check(
    "a logged traceback in a shutdown is no crash",
    clean.status === 0 && clean.text.includes("KeyError"),
    clean.text,
  );

  server.edit("old/store.py", logged, "{}[1]");
  const { status, text } = replay();
  check("an uncaught exception there is one", status === 1 && /stop \(store.py:\d+\)/.test(text), text);
}

/** @param {Project} project */
export function checkPythonForMaelstrom(project) {
  const design = join(project.folder, "maelstrom.mjs");
  const script = JSON.stringify(join(import.meta.dirname, "programs/maelstrom.py"));
  writeFileSync(
    design,
    `import { wasiDesign } from "faultline/wasi";
    export default wasiDesign(${script}, { nodes: 1, disk: "none", operations: ["read", "write"] });`,
  );
  const { status, text } = project.faultline(["replay", "hot-key", "--design", design, "--seed", "1"]);
  check("a Python script speaks Maelstrom's protocol", status === 0, text);
}

/** @param {Project} project */
export function checkJava(project) {
  const server = checkMoved(project, "java-server", (each) => {
    each.write({ manifest: "Main-Class: Store\nClass-Path: classes/\n" });
    each.build("javac -d classes Store.java && jar cfm store.jar manifest");
  });
  server.edit("Store.java", "String change = line.substring(", "String change = line.substring(-99 + ");
  server.build("javac -d classes Store.java");
  server.checkFinding(
    "an uncaught exception is a crash",
    /program stops with “java.lang.StringIndexOutOfBounds/,
    /Store.recover \(Store.java:\d+\) ← Store.<init>/,
  );

  checkClassArchive(project);

  const threaded = new Server(project, "java-server", "java-classes");
  threaded.startWith("java", ["-Xmixed", "-XX:+UseG1GC", "-cp", "java-classes", "Store"]);
  threaded.edit("Store.java", "appended++;", "if (++appended == 9) throw new IllegalStateException();");
  threaded.build("javac Store.java");
  threaded.checkFinding("so is one that ends a thread", HANDLER_PANIC, /Store.commit \(Store.java:\d+\)/);

  const outlived = new Server(project, "java-server", "java-outlived");
  const handOver = `public static void main(String[] args) {
    Executors.newSingleThreadExecutor().submit(() -> { run(args); return null; });
    throw new IllegalStateException();
  }
  static void run(`;
  outlived.edit("Store.java", "public static void main(", handOver);
  outlived.build("javac -d classes Store.java && jar cfe store.jar Store -C classes .");
  outlived.checkFinding("and one in main while a thread goes on", HANDLER_PANIC, /Store.main \(Store.java:\d+\)/);
}

/** @param {Project} project */
function checkClassArchive(project) {
  const server = new Server(project, "java-server", "java-archive");
  // With this option, the JVM would rather end than start without its archive.
  server.edit("design.mjs", "nodes: 1,", 'nodes: 1, env: { JAVA_TOOL_OPTIONS: "-Xshare:on" },');
  server.build("javac -d classes Store.java && jar cfe store.jar Store -C classes .");
  const words = ["replay", "primary-crash", "--design", join(server.folder, "design.mjs"), "--seed", "1", "--json"];
  const [first, filled, emptied] = ["one", "one", "two"].map((name) => {
    const cache = join(server.folder, name);
    const { status, stdout } = project.faultline(words, { env: { XDG_CACHE_HOME: cache } });
    const hasArchive = readdirSync(cache, { recursive: true }).some((path) => String(path).endsWith(".jsa"));
    return status === 0 && hasArchive ? JSON.parse(stdout).fingerprint : undefined;
  });
  const isSame = first !== undefined && first === filled && first === emptied;
  check("a run with an archive of classes is the same with an empty and a filled cache", isSame);
}

/** Runs client programs in Go and Java, whose processes end and start again, against the template for Node. @param {Project} project */
export function checkClientPrograms(project) {
  const compilers = provideCompilers(join(project.folder, "compilers"));
  const server = new Server(project, "node-server", "client-programs");
  cpSync(join(import.meta.dirname, "clients"), server.folder, { recursive: true });
  server.build("CGO_ENABLED=0 go build -buildvcs=false -o client client.go && javac Client.java", compilers);
  const clients = {
    Go: { program: join(server.folder, "client") },
    Java: { program: "java", args: ["-cp", server.folder, "Client"] },
  };
  for (const [language, clientProgram] of Object.entries(clients)) {
    const options = JSON.stringify({ nodes: 1, port: 8080, args: ["--dir", "/data"], clientProgram });
    server.write({
      "design.mjs": `import { serverDesign } from "faultline/server";
      export default serverDesign(new URL("./store.mjs", import.meta.url), ${options});`,
    });
    const [one, other] = [1, 2].map(() => server.checkSafe(`a client program in ${language} works`));
    check("its run is the same in another process", one === other, `${one}, ${other}`);
  }
}

/** @param {Project} project */
export function checkNativeGo(project) {
  const compilers = provideCompilers(join(project.folder, "compilers"));
  const server = new Server(project, "go", "native-go");
  server.copy("go-server");
  server.edit("design.mjs", "./store.wasm", "./store");
  const build = () => server.build("CGO_ENABLED=0 go build -buildvcs=false -o store .", compilers);
  build();
  const [one, other] = [1, 2].map(() => server.checkSafe("the template for Go is safe as a native program"));
  check("its run is the same in another process", one === other, `${one}, ${other}`);

  const onRestart = 'if names, _ := os.ReadDir("/data"); len(names) > 0 { panic("restarted") }';
  server.write({ "restart.go": `package main\nimport "os"\nfunc init() { ${onRestart} }` });
  build();
  server.checkFinding("a panic is a crash with its stack", /panic: restarted/, /restart.go:3/);
}
