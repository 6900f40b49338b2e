/** The files that no mount has: devices, libraries that nobody has named, and the files of system-texts.ts. */

import { posix } from "node:path";
import { SHARED_MEMORY_FOLDER } from "../../../files/outside-disk.ts";
import { isWithin } from "../../../files/resolve-path.ts";
import { ASSERTION_FILE } from "../../../program.ts";
import { fail, refuse } from "../../abi/errors.ts";
import { O } from "../../abi/flags.ts";
import { has } from "../../abi/words.ts";
import { AssertionFile } from "../../descriptors/assertion-file.ts";
import type { Description } from "../../descriptors/description.ts";
import { HostFile, openHostFile } from "../../descriptors/host-file.ts";
import { Device, SystemDirectory, TextFile, type DeviceDriver } from "../../descriptors/system-file.ts";
import type { LinuxKernel } from "../kernel.ts";
import { SYSTEM_TEXTS } from "./system-texts.ts";

const ROOTS = /^\/(proc|sys|dev)(\/|$)/;
/** The dynamic loader asks for these at each start. Answering here saves the simulator two turns. */
const LOADER_SETTINGS = ["/etc/ld.so.preload", "/etc/ld.so.cache"];
const STREAMS = ["/dev/stdin", "/dev/stdout", "/dev/stderr"];
const DEVICES: Readonly<Record<string, DeviceDriver>> = {
  "/dev/null": { numbers: [1, 3], produce: () => new Uint8Array() },
  "/dev/zero": { numbers: [1, 5], produce: (_, length) => new Uint8Array(length) },
  "/dev/random": { numbers: [1, 8], produce: (kernel, length) => kernel.drawBytes(length) },
  "/dev/urandom": { numbers: [1, 9], produce: (kernel, length) => kernel.drawBytes(length) },
};

/** Whether a path can only be a system file. */
export function isSystemPath({ launch }: LinuxKernel, path: string): boolean {
  if (isWithin(path, SHARED_MEMORY_FOLDER)) return false;
  return ROOTS.test(path) ? !`${path}/`.startsWith(`${launch.mountPoint}/`) : LOADER_SETTINGS.includes(path);
}

/** Returns undefined if there is no such file. */
export function openSystemFile(kernel: LinuxKernel, given: string, flags: number): Description | undefined {
  const path = toOwnPath(kernel, given);
  const fd = STREAMS.includes(path) ? STREAMS.indexOf(path) : /^\/(?:dev|proc\/self)\/fd\/([012])$/.exec(path)?.[1];
  if (fd !== undefined) return kernel.find(Number(fd));
  if (followDescriptorLink(kernel, path) !== undefined && !has(flags, O.PATH | O.NOFOLLOW))
    refuse("ENOENT", "reopening a file without a name");
  if (path === ASSERTION_FILE) return new AssertionFile(kernel, flags);
  const driver = DEVICES[path];
  if (driver !== undefined) return new Device(kernel, flags, path, driver);
  const file = openReadOnly(kernel, path);
  if (file === undefined) return undefined;
  if ((flags & O.ACCMODE) !== O.RDONLY) fail("EACCES");
  if (has(flags, O.DIRECTORY) && !(file instanceof SystemDirectory)) fail("ENOTDIR");
  return file;
}

/** Returns the target of one of the few symbolic links that there are. */
export function readSystemLink(kernel: LinuxKernel, given: string): string | undefined {
  const path = toOwnPath(kernel, given);
  if (path === "/proc/self/exe") return kernel.loader.programPath;
  if (path === "/proc/self/cwd") return kernel.files.tree.pathOf(kernel.process.cwd);
  return followDescriptorLink(kernel, path)?.path;
}

/** Returns the open file to which a link in /proc/self/fd leads, even if that has no name. */
export function followDescriptorLink(kernel: LinuxKernel, path: string): Description | undefined {
  const fd = /^\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(toOwnPath(kernel, path))?.[1];
  return fd === undefined ? undefined : kernel.process.descriptors.get(Number(fd));
}

function toOwnPath({ process }: LinuxKernel, path: string): string {
  return posix
    .resolve(path)
    .replace(/^\/proc\/\d+(?=\/|$)/, (folder) => (folder === `/proc/${process.id}` ? "/proc/self" : folder));
}

function openReadOnly(kernel: LinuxKernel, path: string): Description | undefined {
  const describe = SYSTEM_TEXTS[path];
  if (describe !== undefined) return new TextFile(kernel, { path }, describe(kernel));
  if (path === "/proc/self/exe") return openHostFile(kernel, kernel.loader.programPath, O.RDONLY);
  const library = kernel.loader.findUnnamedLibrary(path);
  if (library !== undefined) return new HostFile(kernel, O.RDONLY, { path }, library);
  const below = listSystemFiles(kernel)
    .filter((each) => each.startsWith(`${path}/`))
    .map((each) => each.slice(path.length + 1));
  if (below.length === 0) return undefined;
  const names = new Set([".", "..", ...below.map((each) => each.split("/")[0] as string)]);
  const entries = [...names].map(
    (name) => ({ name, inode: 1, type: below.includes(name) ? "other" : "directory" }) as const,
  );
  return new SystemDirectory(kernel, { path }, entries);
}

function listSystemFiles({ process }: LinuxKernel): string[] {
  return [
    ...Object.keys(SYSTEM_TEXTS),
    ...Object.keys(DEVICES),
    ...process.descriptors.numbers.map((fd) => `/proc/self/fd/${fd}`),
    ...process.threads.map(({ id }) => `/proc/self/task/${id}`),
  ];
}
