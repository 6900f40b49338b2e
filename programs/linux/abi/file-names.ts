/**
 * A name on Linux is any bytes, but the disks know strings. As in Python (PEP 383), a name that is not UTF-8 keeps each
 * byte above 127 as a lone surrogate, which no valid name has.
 */

import { isUtf8 } from "node:buffer";

const ESCAPE = 0xdc00;

export function decodePath(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  // Each name is decoded by itself, so that it gives the same string in every path.
  return bytes.toString("latin1").replaceAll(/[^/]+/g, (text) => {
    const name = Buffer.from(text, "latin1");
    return isUtf8(name)
      ? name.toString()
      : String.fromCharCode(...[...name].map((byte) => (byte < 0x80 ? byte : ESCAPE + byte)));
  });
}

export function encodePath(path: string): Buffer {
  // The parts at odd indexes are the escaped bytes.
  const parts = path.split(/([\udc80-\udcff])/u);
  return Buffer.concat(
    parts.map((part, index) => (index % 2 === 0 ? Buffer.from(part) : Buffer.of(part.charCodeAt(0) - ESCAPE))),
  );
}
