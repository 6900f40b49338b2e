/**
 * Connects Go's standard library to the simulator, for `go build -overlay`. It edits copies of the installed Go's files,
 * and adds those of the folder overlay/. No edit adds a line, so the line numbers of stack traces stay right.
 */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Thrown if a file of the installed Go lacks what an edit expects. */
export class UnsupportedGo extends Error {
  override readonly name = "UnsupportedGo";
  readonly file: string;

  constructor(file: string) {
    super(`${file} of this version of Go cannot be adapted`);
    this.file = file;
  }
}

/** Returns the text unchanged if the edit does not fit. */
type GoEdit = (text: string) => string;

const ADDED_FILE = "faultline_wasip1.go";
const EXTENDED_PACKAGES = [
  "internal/poll",
  "net",
  "net/http",
  "os",
  "os/signal",
  "os/user",
  "runtime",
  "sync",
  "syscall",
];

/** The imports of WASI that wait for the disk. Reads and writes are replaced by hand, as the added file explains. */
const DISK_IMPORT =
  /^\/\/go:wasmimport wasi_snapshot_preview1 (path_\w+|fd_(?:close|sync|seek|readdir|filestat_\w+))\n\/\/go:noescape\nfunc \1\((.*)\) ((?:syscall\.)?)Errno$/gm;

const IMPORT_CALLER = replace(/^package sync$/m, '$&; import "internal/runtime/sys"');
const PAUSE = "faultlinePause(sys.GetCallerPC())";
const REPORT_PANIC = replace(/[\w.]+\("http2?: panic serving .*, (\w+), buf\)$/m, "faultlineRecovered($1, buf); $&");

const EDITS: Readonly<Record<string, readonly GoEdit[]>> = {
  "internal/syscall/unix/at_wasip1.go": [parkDiskCalls],
  "net/fd_fake.go": [...rename("accept"), replace(/"fd_(read|write)"/g, '"$1"')],
  "net/http/h2_bundle.go": [REPORT_PANIC],
  "net/http/server.go": [REPORT_PANIC],
  "net/interface_stub.go": rename("interfaceTable", "interfaceAddrTable"),
  "net/lookup_unix.go": rename("lookupHost", "lookupIP"),
  "net/net_fake.go": rename("socket"),
  "net/sockopt_fake.go": rename("setKeepAlive", "setLinger", "setReadBuffer", "setWriteBuffer"),
  "net/tcpsockopt_stub.go": rename("setNoDelay", "setKeepAliveIdle", "setKeepAliveInterval", "setKeepAliveCount"),
  "os/executable_wasm.go": rename("executable"),
  "os/file.go": rename("UserHomeDir"),
  "os/signal/signal.go": [replace(/^\tsignalWaitUntilIdle\(\)$/m, "")],
  "os/signal/signal_unix.go": rename("loop", "enableSignal", "disableSignal", "ignoreSignal", "signalIgnored"),
  "os/user/lookup_stubs.go": rename("current"),
  "runtime/proc.go": [
    replace(/^(const randomizeScheduler =) raceenabled$/m, "$1 true"),
    prepend("findRunnable", "faultlinePoll()"),
  ],
  "sync/mutex.go": [IMPORT_CALLER, prepend("Lock", PAUSE)],
  "sync/rwmutex.go": [IMPORT_CALLER, prepend("Lock", PAUSE), prepend("RLock", PAUSE)],
  "syscall/fs_wasip1.go": [parkDiskCalls, ...rename("Read", "Write", "Pread", "Pwrite")],
  "syscall/syscall_wasip1.go": rename("Getpid", "Kill", "Syscall", "Sysctl"),
  "syscall/tables_wasip1.go": [lowerErrorTexts],
  // The simulated machine has no files of time zones.
  "time/embed.go": [replace(/^\/\/go:build timetzdata$/m, "")],
};

/**
 * Returns the text of each changed or added file, by its path below GOROOT/src.
 *
 * @param folder where overlay/ is installed
 * @throws UnsupportedGo
 */
export function createOverlay(goroot: string, folder: string): Map<string, string> {
  const files = new Map<string, string>();
  for (const [file, edits] of Object.entries(EDITS)) {
    const path = join(goroot, "src", file);
    if (!existsSync(path)) throw new UnsupportedGo(file);
    let text = readFileSync(path, "utf8");
    for (const edit of edits) {
      const edited = edit(text);
      if (edited === text) throw new UnsupportedGo(file);
      text = edited;
    }
    files.set(file, text);
  }
  for (const name of EXTENDED_PACKAGES)
    files.set(`${name}/${ADDED_FILE}`, readFileSync(join(folder, name, ADDED_FILE), "utf8"));
  return files;
}

function replace(pattern: RegExp, replacement: string): GoEdit {
  return (text) => text.replace(pattern, replacement);
}

/** Frees the names of functions or methods for the added file, which can still call them as stock_NAME. */
function rename(...names: string[]): GoEdit[] {
  return names.map((name) => replace(new RegExp(`^(func (?:\\([^)]*\\) )?)${name}\\(`, "m"), `$1stock_${name}(`));
}

function prepend(name: string, statement: string): GoEdit {
  return replace(new RegExp(`^func (?:\\([^)]*\\) )?${name}\\(.*\\{$`, "m"), `$& ${statement}`);
}

/** Replaces each import by the simulator's version, which takes a ticket and lets other goroutines run meanwhile. */
function parkDiskCalls(text: string): string {
  return text.replace(DISK_IMPORT, (_all, name: string, parameters: string, qualifier: string) => {
    const names = parameters.split(", ").map((parameter) => parameter.split(" ")[0]);
    const errno = `${qualifier}Errno`;
    const imported = `func faultline_${name}(ticket int32, ${parameters}) ${errno}`;
    const attempt = `func(ticket int32) ${errno} { return faultline_${name}(ticket, ${names.join(", ")}) }`;
    const wrapper = `func ${name}(${parameters}) ${errno} { return ${qualifier}FaultlineCall(${attempt}) }`;
    return `//go:wasmimport faultline ${name}\n//go:noescape\n${imported}; ${wrapper}`;
  });
}

/** Programs look for Linux's "connection refused" in errors, which Go for WASI writes with a capital letter. */
function lowerErrorTexts(text: string): string {
  return text.replace(/(?<=^\tE\w+: +")[A-Z](?=[a-z])/gm, (letter) => letter.toLowerCase());
}
