import type { MessageName } from "../../../host/message-name.ts";
import type { PacketLabel } from "../../device.ts";
import type { Operation, Reply, FileServerRequest } from "./shared-protocol.ts";

/** The operations whose procedure in NFS has another name than their own in capitals (RFC 1813). */
const PROCEDURES: Partial<Record<Operation["kind"], string>> = {
  truncate: "SETATTR",
  "set-times": "SETATTR",
  statfs: "FSSTAT",
};

/** Calls with which a client only asks whether something has changed, or shows that it is alive. */
const ROUTINE: ReadonlySet<Operation["kind"]> = new Set(["getattr", "renew", "statfs", "reservation"]);

/**
 * Names a request or its reply.
 *
 * @param directory the directory whose attributes are asked for. A client checks each directory on the way to a file,
 *   and under the file's name, such a check would seem to find a file that has been removed
 */
export function callLabel(request: FileServerRequest, reply: Reply | undefined, directory?: string): PacketLabel {
  const label = reply === undefined ? requestName(request) : replyName(request, reply);
  if (directory === undefined) return label;
  return { ...label, traced: { ...label, name: `GETATTR ${directory}`, about: { type: "GETATTR" } } };
}

/** Names a request after the file that the caller wants: "LOOKUP 000012.sst". */
function requestName({ operation, path }: FileServerRequest): MessageName {
  const procedure = PROCEDURES[operation.kind] ?? operation.kind.toUpperCase();
  const file = "name" in operation ? operation.name : path.slice(path.lastIndexOf("/") + 1);
  const target = operation.kind === "rename" ? `${file} → ${operation.toName}` : file;
  return {
    name: `${procedure} ${target}`.trimEnd(),
    routine: ROUTINE.has(operation.kind),
    about: { type: procedure, file: operation.kind === "rename" ? operation.toName : file },
  };
}

/** Names a reply after its request. A refusal is never routine. */
function replyName(request: FileServerRequest, reply: Reply): MessageName {
  // The reply for a missing name has no code, because it carries the attributes of the directory.
  const isMissing = request.operation.kind === "lookup" && reply.attributes === undefined;
  const code = reply.code ?? (isMissing ? "ENOENT" : reply.grace === true ? "GRACE" : undefined);
  const asked = requestName(request);
  return code === undefined
    ? { ...asked, outcome: "ok" }
    : { ...asked, routine: false, outcome: "refused", detail: code };
}
