/**
 * The warnings in English. They are here because a module such as "faultline/topologies" warns without loading
 * `messages/`, whose catalogue includes them.
 */
export const warningTexts = {
  "warning-late-import":
    "warning: {where} awaits import(), for which the simulation does not wait; import at the top of the file",
  "warning-integers-refused":
    "warning: {where} answers only with errors, such as '{key}'; if it expects strings as keys and values, give wasiDesign the option strings: true (docs/languages.md#maelstroms-protocol-and-wasi)",
  "warning-memory-only":
    'warning: {where} accepted changes and was restarted in a run in which it wrote no file. It may save only later, such as on a timer, and a crash before that loses data. Set disk: "none", which turns crashes off, only if it is meant to keep its data in memory (docs/servers.md)',
  "warning-short-sleeps":
    "warning: {where} keeps pausing for {key} nanoseconds, which makes runs slow; if you mean milliseconds, write {key} * MILLISECOND",
  "warning-short-duration": "warning: {where} is {key} nanoseconds; for milliseconds, write {key} * MILLISECOND",
  "warning-unknown-host": "warning: {where} names '{key}', which is no host; the hosts are {known}",
  "warning-ignored-key": "warning: {where}: '{key}' is ignored; the known keys are {known}",
  "warning-loopback-only":
    "warning: {known} listens only on {where}:{key}, so other nodes cannot reach it; make each node listen on :{key}, for example through the adapter's 'args' (docs/servers.md)",
  "warning-change-not-shown":
    "warning: {where} has had no fault, but reads in the adapter check did not show an acknowledged '{key}' ({known}); if the server is right, correct the adapter or the client program (docs/servers.md)",
  "warning-no-restart":
    "warning: {where} did not serve again after a kill of all nodes ({known}), so each run repeats its first start. This may be a bug of the server, or a 'setup' that cannot be repeated. {key}: false in the adapter turns this attempt off (docs/databases.md)",
  "warning-adapter-check-sql-error":
    "warning: {where} got an SQL error during a call of '{key}' that failed in the adapter check ({known}); Faultline repeats the call, but the same error may cause a finding later (docs/databases.md)",
  "warning-unknown-outcomes":
    "warning: {where} has had no fault, but many calls of '{key}' had an unknown outcome ({known}). Faultline can check little about such calls, so give a result whenever the server's reply is clear (docs/servers.md)",
  "warning-short-name": "note: {where} means {key}; faultline list names its other modes",
} as const;
