import { Codec, CodecError } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { isNetworkError } from "../../host/network-error.ts";
import type { Duration } from "../../host/time.ts";
import { isNatural } from "../protocol.ts";
import type { SurveyAnswer } from "./local-disks.ts";

/** The fields of a control message before they are validated. */
export type ControlFields = Readonly<Record<string, unknown>>;

/**
 * Encodes and decodes the messages between nodes and operators. Each host uses one instance, because the codec reuses
 * its buffers.
 */
export class ControlMessages {
  protected readonly codec = new Codec();

  /** @returns undefined if the bytes are not a survey answer */
  decodeSurvey(bytes: Uint8Array): SurveyAnswer | undefined {
    const { busy, position, digest, outside = false } = this.fields(bytes);
    const healthy =
      typeof busy === "boolean" && isNatural(position) && typeof digest === "string" && typeof outside === "boolean";
    return healthy ? { busy, position, digest, outside } : undefined;
  }

  /** Returns the fields of a message; none if the bytes are not a message. */
  protected fields(bytes: Uint8Array): ControlFields {
    try {
      const message = this.codec.decode(bytes);
      return typeof message === "object" && message !== null ? (message as ControlFields) : {};
    } catch (error) {
      if (error instanceof CodecError) return {};
      throw error;
    }
  }
}

/** Sends a request to a node. @returns undefined if no answer arrived: the request may still have been carried out */
export async function askNode(
  host: Host,
  node: string,
  port: number,
  request: Uint8Array,
  deadline: Duration,
): Promise<Uint8Array | undefined> {
  try {
    return await host.net.request({ host: node, port }, request, { deadline });
  } catch (error) {
    if (isNetworkError(error)) return undefined;
    throw error;
  }
}
