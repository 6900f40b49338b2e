/**
 * The globals that nodes may use in addition to the language itself. They behave the same in Node and in browsers.
 * Programs that include the types of Node or of a browser get these declarations from there.
 */

declare function queueMicrotask(callback: () => void): void;

/** Decodes Base64 into one character for each byte. `btoa` does the reverse. */
declare function atob(base64: string): string;
declare function btoa(bytes: string): string;

declare class TextEncoder {
  /** Encodes as UTF-8. An unpaired surrogate becomes U+FFFD. */
  encode(input?: string): Uint8Array<ArrayBuffer>;
  encodeInto(source: string, destination: Uint8Array): { read: number; written: number };
}

declare class TextDecoder {
  constructor(encoding?: "utf-8", options?: { readonly fatal?: boolean; readonly ignoreBOM?: boolean });
  decode(input?: Uint8Array): string;
}
