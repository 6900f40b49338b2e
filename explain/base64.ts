// Node and browsers both have these, but this folder is checked without the types of either.
declare function atob(encoded: string): string;
declare function btoa(bytes: string): string;

export function encodeBase64(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

/** The padding may be missing. Throws if the text is no Base64. */
export function decodeBase64(text: string): Uint8Array {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}
