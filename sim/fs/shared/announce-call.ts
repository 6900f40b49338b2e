import type { PacketLabel } from "../../device.ts";
import { pathOfInode } from "../path-of.ts";
import type { Volume } from "../volume.ts";
import { callLabel } from "./call-names.ts";
import type { FileServerRequest, Reply } from "./shared-protocol.ts";
import type { ServerParts } from "./shared-server.ts";

/** Shows a request or its reply to the run's observer, and returns the label of its packet if the run needs one. */
export function announceCall(parts: ServerParts, request: FileServerRequest, reply?: Reply): PacketLabel | undefined {
  const { kernel, carrier, volume } = parts;
  if (!kernel.tracing) return carrier.namesMessages === true ? callLabel(request, reply) : undefined;
  const directory = checkedDirectory(volume, request);
  kernel.observer?.noteDiskMessage(directory ?? pathOfRequest(volume, request), request, reply);
  return callLabel(request, reply, directory);
}

/** Returns the path of a request. The client's operating system itself names only an inode. */
export function pathOfRequest(volume: Volume, { path, operation }: FileServerRequest): string {
  if (path !== "" || !("inode" in operation)) return path;
  const inode = volume.inodes.get(operation.inode);
  return inode === undefined ? path : pathOfInode(volume, inode);
}

/** Returns the directory whose attributes a request asks for, with a slash at its end. */
function checkedDirectory(volume: Volume, { operation }: FileServerRequest): string | undefined {
  const inode = operation.kind === "getattr" ? volume.inodes.get(operation.inode) : undefined;
  if (inode?.type !== "directory") return undefined;
  return inode === volume.root ? "/" : `${pathOfInode(volume, inode)}/`;
}
