/** The messages of the simulated handshake: the header of a TLS record, by which servers recognize one, and JSON. */

/** The alerts of TLS, by OpenSSL's names. */
export type Alert =
  | "tlsv1 alert protocol version"
  | "tlsv1 alert no application protocol"
  | "tlsv13 alert certificate required";

export interface Hello {
  readonly servername?: string | undefined;
  /** The application protocols (ALPN) that a client offers, and the one that the server has chosen. */
  readonly protocols?: readonly string[];
  readonly protocol?: string | undefined;
  /** The versions of TLS that a client offers, and the one that the server has chosen. */
  readonly versions?: readonly string[];
  readonly version?: string | undefined;
  /** The sender's certificate chain, each certificate as DER in Base64. */
  readonly certificates?: readonly string[];
  readonly requestsCertificate?: boolean;
  readonly requiresCertificate?: true | undefined;
  readonly alert?: Alert;
}

/** The type "handshake", and the version that all records of TLS 1.3 carry (RFC 8446, 5.1). */
const START = Buffer.of(0x16, 3, 3);
const HEADER_BYTES = 5;

export function encodeRecord(hello: Hello): Buffer {
  const body = Buffer.from(JSON.stringify(hello));
  return Buffer.concat([START, Buffer.of(body.length >> 8, body.length), body]);
}

/** Reads the first record. @returns undefined if it is not complete, and OpenSSL's error if the bytes are no TLS */
export function takeRecord(bytes: Buffer): { readonly record: Hello; readonly rest: Buffer } | Error | undefined {
  if (bytes.length < HEADER_BYTES) return undefined;
  if (!START.equals(bytes.subarray(0, START.length))) {
    const isHttp = /^(GET |POST |HEAD |PUT )/.test(bytes.toString("latin1", 0, HEADER_BYTES));
    return sslError(isHttp ? "http request" : "wrong version number");
  }
  const end = HEADER_BYTES + bytes.readUInt16BE(START.length);
  if (bytes.length < end) return undefined;
  try {
    return { record: { ...JSON.parse(bytes.toString("utf8", HEADER_BYTES, end)) } as Hello, rest: bytes.subarray(end) };
  } catch {
    return sslError("unexpected message");
  }
}

/** Returns an error with the code that Node derives from a reason of OpenSSL. */
export function sslError(reason: string): Error {
  const code = `ERR_SSL_${reason.toUpperCase().replaceAll(" ", "_")}`;
  return Object.assign(new Error(`SSL routines::${reason}`), { library: "SSL routines", reason, code });
}

/** Says what a message of the handshake is. Undefined for other bytes. */
export function describeRecord(bytes: Buffer): string | undefined {
  const taken = bytes[0] === START[0] ? takeRecord(bytes) : undefined;
  if (taken === undefined || taken instanceof Error) return undefined;
  const { alert, protocols, requestsCertificate } = taken.record;
  if (alert !== undefined) return `TLS: ${alert}`;
  if (protocols !== undefined) return "TLS hello (simulated: nothing is encrypted, and no certificate is checked)";
  return requestsCertificate === undefined ? "TLS finished" : "TLS hello";
}
