/** Small programs in WebAssembly text, so that these tests need no compiler. */
import { writeFileSync } from "node:fs";
import loadWabt from "wabt";

const wabt = await loadWabt();

/** Assembles a module. Each «text» in it becomes the address and the length of that text. */
export function assemble(path: string, source: string): string {
  let data = "";
  const code = source.replaceAll(/«(.*?)»/gs, (_, text: string) => {
    data += text;
    return `(i32.const ${2048 + data.length - text.length}) (i32.const ${text.length})`;
  });
  const segment = data === "" ? "" : `(data (i32.const 2048) ${JSON.stringify(data)})`;
  writeFileSync(path, wabt.parseWat(path, `(module ${code} ${segment})`).toBinary({}).buffer);
  return path;
}

/** Instructions that a store runs at certain points. Those for `load` and `save` replace the use of its file. */
export interface StoreParts {
  readonly start?: string;
  readonly load?: string;
  readonly save?: string;
  /** Runs before a request other than `init` is handled. */
  readonly request?: string;
}

export const print = (text: string): string => `(call $print «${text}»)`;
export const log = (text: string): string => `(call $write (i32.const 2) «${text}\n»)`;

const CALLS = {
  fd_read: "i32 i32 i32 i32",
  fd_write: "i32 i32 i32 i32",
  fd_seek: "i32 i64 i32 i32",
  fd_sync: "i32",
  path_open: "i32 i32 i32 i32 i32 i64 i64 i32 i32",
  clock_time_get: "i32 i64 i32",
  random_get: "i32 i32",
};

const IMPORTS = Object.entries(CALLS).map(
  ([name, types]) => `(import "wasi_snapshot_preview1" "${name}" (func $${name} (param ${types}) (result i32)))`,
);

/** The table of values is at 1024, and fills one sector of the file, so that a power loss cannot tear it. */
const TABLE = "(i32.const 1024) (i32.const 512)";
export const WRITE_TABLE = `
  (drop (call $fd_seek (i32.const 5) (i64.const 0) (i32.const 0) (i32.const 16)))
  (call $write (i32.const 5) ${TABLE})`;
const SAVE = `${WRITE_TABLE} (drop (call $fd_sync (i32.const 5)))`;
const LOAD = `
  (drop (call $path_open (i32.const 3) (i32.const 0) «table» (i32.const 1) (i64.const 66) (i64.const 0) (i32.const 0) (i32.const 16)))
  (call $read (i32.const 5) ${TABLE})
  ${SAVE} (drop (call $fd_sync (i32.const 3)))`;

/** A store for one node that knows read and write. The current line is at 100000. */
export function storeSource({ start = "", load = LOAD, save = SAVE, request = "" }: StoreParts): string {
  return `${IMPORTS.join("\n")}
  (memory (export "memory") 4)
  (global $end (mut i32) (i32.const 0))
  (func $vector (param i32 i32) (result i32 i32 i32)
    (i32.store (i32.const 0) (local.get 0)) (i32.store (i32.const 4) (local.get 1))
    (i32.const 0) (i32.const 1) (i32.const 8))
  (func $read (param i32 i32 i32) (drop (call $fd_read (local.get 0) (call $vector (local.get 1) (local.get 2)))))
  (func $write (param i32 i32 i32) (drop (call $fd_write (local.get 0) (call $vector (local.get 1) (local.get 2)))))
  (func $print (param i32 i32) (call $write (i32.const 1) (local.get 0) (local.get 1)))
  (func $printNumber (param $n i32)
    (if (i32.gt_u (local.get $n) (i32.const 9)) (then (call $printNumber (i32.div_u (local.get $n) (i32.const 10)))))
    (i32.store8 (i32.const 16) (i32.add (i32.const 48) (i32.rem_u (local.get $n) (i32.const 10))))
    (call $print (i32.const 16) (i32.const 1)))
  ;; Returns the address after the last occurrence of four characters in the line, or 0.
  (func $find (param $text i32) (param i32) (result i32) (local $at i32)
    (local.set $at (global.get $end))
    (loop
      (if (i32.eq (i32.load (i32.sub (local.get $at) (i32.const 4))) (i32.load (local.get $text))) (then (return (local.get $at))))
      (br_if 0 (i32.gt_u (local.tee $at (i32.sub (local.get $at) (i32.const 1))) (i32.const 100000))))
    (i32.const 0))
  (func $numberAfter (param i32 i32) (result i32) (local $at i32) (local $n i32) (local $digit i32)
    (local.set $at (call $find (local.get 0) (local.get 1)))
    (loop (if (i32.le_u (local.tee $digit (i32.sub (i32.load8_u (local.get $at)) (i32.const 48))) (i32.const 9)) (then
      (local.set $n (i32.add (i32.mul (local.get $n) (i32.const 10)) (local.get $digit)))
      (local.set $at (i32.add (local.get $at) (i32.const 1)))
      (br 1))))
    (local.get $n))
  (func $reply (param i32 i32) (param $number i32)
    ${print('{"src":"n0","dest":"c')} (call $printNumber (call $numberAfter «":"c»))
    ${print('","body":{"in_reply_to":')} (call $printNumber (call $numberAfter «id":»))
    (call $print (local.get 0) (local.get 1)) (call $printNumber (local.get $number)) ${print("}}\n")})
  (func $handle (local $slot i32) (local $value i32)
    (if (call $find «init») (then (return (call $reply «,"type":"init_ok","msg_id":» (i32.const 1)))))
    ${request}
    (local.set $slot (i32.add (i32.const 1024) (i32.mul (i32.const 2) (call $numberAfter «ey":»))))
    (if (call $find «writ») (then
      (i32.store16 (local.get $slot) (call $numberAfter «ue":»)) ${save}
      (return (call $reply «,"type":"write_ok","msg_id":» (i32.const 1)))))
    (if (local.tee $value (i32.load16_u (local.get $slot)))
      (then (call $reply «,"type":"read_ok","value":» (local.get $value)))
      (else (call $reply «,"type":"error","code":» (i32.const 20)))))
  (func (export "_start")
    ${start} ${load}
    (loop $lines
      (global.set $end (i32.const 99999))
      (loop $bytes
        (global.set $end (i32.add (global.get $end) (i32.const 1)))
        (call $read (i32.const 0) (global.get $end) (i32.const 1))
        (br_if $bytes (i32.ne (i32.load8_u (global.get $end)) (i32.const 10))))
      (call $handle)
      (br $lines)))`;
}
