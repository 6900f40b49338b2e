/** Follows the stack of a stopped thread from outside, so that it works for static programs and for a damaged heap. */

import { codeOf } from "../abi/errors.ts";
import { findSection } from "../elf/sections.ts";
import type { Thread } from "../kernel/process.ts";
import { findFrameRule, type FrameRule } from "./frame-rules.ts";

/** The registers in the order of their numbers in DWARF. */
// prettier-ignore
const REGISTERS = [
  "rax", "rdx", "rcx", "rbx", "rsi", "rdi", "rbp", "rsp", "r8", "r9", "r10", "r11", "r12", "r13", "r14", "r15", "rip",
] as const;
const [RBP, RSP, RIP] = [6, 7, 16];
const MAX_DEPTH = 48;

/** For code without tables, such as Go's. */
const WITH_FRAME_POINTER: FrameRule = {
  register: RBP,
  offset: 16,
  saved: new Map([
    [RBP, -16],
    [RIP, -8],
  ]),
};
/** For a call through a wild pointer, which has only pushed its return address. */
const AT_ENTRY: FrameRule = { register: RSP, offset: 8, saved: new Map([[RIP, -8]]) };

/** Returns the address of the current instruction, and an address within each call that has led there. */
export function unwind(thread: Thread): number[] {
  const { loader } = thread.process.addressSpace;
  const { memory } = thread.process.sealed;
  const stack: number[] = [];
  try {
    const registers = thread.readRegisters();
    const values = REGISTERS.map((name) => registers.get(name));
    for (let address = registers.get("rip"); stack.length < MAX_DEPTH; address = (values[RIP] ?? 0) - 1) {
      const loaded = loader.findLoaded(address);
      if (loaded === undefined && stack.length > 0) break;
      stack.push(address);
      const tables = loaded && findSection(loaded.image, ".eh_frame");
      const found = loaded && tables && findFrameRule(tables, address - loaded.bias);
      const rule = found ?? (loaded === undefined ? AT_ENTRY : WITH_FRAME_POINTER);
      if (!rule.saved.has(RIP) || values[rule.register] === undefined) break;
      const frame = (values[rule.register] as number) + rule.offset;
      for (const [register, offset] of rule.saved) values[register] = memory.readWord(frame + offset);
      values[RSP] = frame;
    }
  } catch (error) {
    // A damaged stack or table ends the list.
    if (codeOf(error) !== "EFAULT" && !(error instanceof RangeError)) throw error;
  }
  return stack;
}
