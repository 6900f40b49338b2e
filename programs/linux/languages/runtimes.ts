/** Recognises the runtime of a program whose command line has the paths of the simulated machine already. */

import { basename } from "node:path";
import type { AnyImage } from "../elf/image.ts";
import type { LinuxProgram } from "../linux-program.ts";
import { readPythonException, reportsEndOfPythonMain } from "./exceptions.ts";
import { recogniseGo } from "./go.ts";
import { isPythonName } from "./interpreters.ts";
import { JAVA } from "./java.ts";
import type { Language } from "./language.ts";
import { PythonClasses } from "./python-classes.ts";

const NO_CLASSES = new PythonClasses(() => []);
const PYTHON: Language = {
  // A buffer would hold back the lines of a log.
  adapt: ({ args, env }) => ({ args, env: { PYTHONUNBUFFERED: "1", ...env } }),
  hidesLocks: true,
  readException: (printed) => readPythonException(printed, NO_CLASSES),
  reportsEndOfMain: reportsEndOfPythonMain,
};
/**
 * Only one thread runs at a time, so further schedulers and their busy waiting would only make system calls. So would a
 * scheduler that polls: waking it takes twice as many. These options come before the given ones, which can therefore override them.
 */
const ERLANG_OPTIONS = "-S 1 -SDcpu 1 -SDio 4 -sbwt none -sbwtdcpu none -sbwtdio none -IOs false".split(" ");
const ERLANG: Language = {
  adapt: ({ args, env }) => ({ args: [...ERLANG_OPTIONS, ...args], env }),
  probes: ["IPv6"],
  hidesLocks: true,
};

/** @param first the program with which the node has started, if this one was started later */
export function recogniseRuntime(executable: AnyImage, first?: LinuxProgram): Language | undefined {
  const name = basename(executable.file.path);
  if (name === "java") return JAVA;
  if (name === "beam.smp") return ERLANG;
  if (!isPythonName(name)) return recogniseGo(executable);
  // The first Python knows the classes of the program's exceptions.
  return first?.executable.file.path === executable.file.path
    ? { ...PYTHON, ...first.language, adapt: PYTHON.adapt }
    : PYTHON;
}
