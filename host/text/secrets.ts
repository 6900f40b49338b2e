/** Keeps the secrets that a user's code is given out of all that is recorded or reported. */
import { decodeUtf8, encodeUtf8 } from "../utf8.ts";

const MASK = "***";
const ASTERISK = 0x2a;

/** The last word of the name of a secret. A name such as TOKEN_FILE or PASSWORD_LENGTH is none. */
const SECRET_NAME =
  /((?<!by|ask)pass(word|wd|phrase)?|[^a-z]pwd?|secret|token|credentials?)[_-]?(\d*|key|key[_-]base|id|value)$/i;
/** Such a name may also be that of an ordinary setting, as SORT_KEY is, so only a longer value counts. */
const DOUBTFUL_NAME =
  /(keys?|auth|authorization|cookie|salt|dsn|[^a-z]pat)$|(secret|password|token)s?[_-](?!file|path|dir)/i;
const MIN_LENGTH = { secret: 4, doubtful: 8 };
/** Masking these would hide nothing, and would garble every log. */
const PLACEHOLDER = /^(true|false|none|null|test|root|admin|postgres|password|secret)$/i;

/** The second group of each is a secret, whoever has given it. */
const URL_PASSWORD = /(:\/\/[^\s:/@"]{0,200}:)([^\s/"]{1,200})(?=@)/g;
const AUTHORIZATION = /(authorization"?: ?"?(?:basic|bearer) )([\w.~+/=-]+)/gi;
/** A setting in an argument, a connection string or a file: a name, and a value with or without quotes. */
const SETTING =
  /(?<![\w.-])([\w.-]{1,100})["']?(?=(?:[ \t]*[=:][ \t]*|[ \t]+)(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"';&]+)))/g;
const COMMENT = /^\s*(#|;|\/\/).*/gm;
/** A larger file is no configuration. */
export const MAX_FILE_LENGTH = 65_536;
/** The fields that code compares. They are our own words, even if a secret is the same word. */
const OWN_FIELDS: ReadonlySet<string> = new Set([
  "kind",
  "id",
  "op",
  "f",
  "host",
  "node",
  "promise",
  "name",
  "doubts",
  "outcome",
  "workload",
  "role",
  "type",
]);
/** An exhibit of a user's design may refer to itself. */
const MAX_DEPTH = 12;

/** A call takes only so many arguments. */
const CHUNK = 8_192;

/** What a program starts with. */
export interface SecretSources {
  readonly args?: readonly string[] | undefined;
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  readonly files?: Iterable<readonly [name: string, content: Uint8Array | string]> | undefined;
}

/** The secrets of one design. The program itself always gets the real values, so masking changes no run. */
export class Secrets {
  private readonly values = new Set<string>();

  /** Finds secrets by the names of variables, options and settings, and in URLs. */
  addFrom({ args = [], env = {}, files = [] }: SecretSources): void {
    for (const [name, value = ""] of Object.entries(env)) {
      this.addSetting(name, value);
      if (/[=@]/.test(value)) this.addText(value);
    }
    for (const [place, arg] of args.entries()) {
      const [name = "", ...rest] = arg.split("=");
      if (rest.length > 0) this.addSetting(name, rest.join("="));
      else if (arg.startsWith("-") && args[place + 1]?.startsWith("--") === false)
        this.addSetting(arg, args[place + 1] ?? "");
      this.addText(arg);
    }
    for (const [, content] of files) {
      if (content.length > MAX_FILE_LENGTH) continue;
      this.addText((typeof content === "string" ? content : decodeUtf8(content)).replaceAll(COMMENT, ""));
    }
  }

  /** The mask does not tell the length, so a saved crash has the same words with another secret. */
  mask(text: string): string {
    let masked = "";
    let end = 0;
    for (const [from, to] of this.find(text)) {
      if (from >= end) masked += text.slice(end, from) + MASK;
      end = Math.max(end, to);
    }
    return masked + text.slice(end);
  }

  /** Keeps the length, so that messages and files can still be decoded. The given bytes do not change. */
  maskBytes(bytes: Uint8Array): Uint8Array {
    const found = this.find(decodeBytewise(bytes));
    const masked = found.length === 0 ? bytes : Uint8Array.from(bytes);
    for (const [from, to] of found) masked.fill(ASTERISK, from, to);
    return masked;
  }

  /** Masks the texts and bytes in lists and plain objects. A part without a secret stays the same object. */
  maskData<Data>(data: Data, depth = MAX_DEPTH): Data {
    if (typeof data === "string") return this.mask(data) as Data;
    if (data instanceof Uint8Array) return this.maskBytes(data) as Data;
    if (typeof data !== "object" || data === null || depth === 0) return data;
    if (!Array.isArray(data) && Object.getPrototypeOf(data) !== Object.prototype) return data;
    let copy: object | undefined;
    for (const [name, field] of Object.entries(data) as [string, unknown][]) {
      const masked = OWN_FIELDS.has(name) ? field : this.maskData(field, depth - 1);
      if (!Object.is(masked, field))
        Reflect.set((copy ??= Array.isArray(data) ? [...(data as unknown[])] : { ...data }), name, masked);
    }
    return (copy ?? data) as Data;
  }

  private addText(text: string): void {
    for (const [, , password = ""] of text.matchAll(URL_PASSWORD)) {
      this.add(password);
      this.add(password.replaceAll(/%([0-7][\da-f])/gi, (_, code: string) => String.fromCharCode(parseInt(code, 16))));
    }
    for (const [, name = "", double, single, bare = ""] of text.matchAll(SETTING))
      this.addSetting(name, double ?? single ?? bare);
  }

  private addSetting(name: string, value: string): void {
    if (SECRET_NAME.test(name) || (DOUBTFUL_NAME.test(name) && value.length >= MIN_LENGTH.doubtful)) this.add(value);
  }

  /** Logs are recorded line by line, and programs print values in JSON and in URLs too. */
  private add(value: string): void {
    for (const line of value.split(/\r?\n/)) {
      if (line.length < MIN_LENGTH.secret || PLACEHOLDER.test(line) || this.values.has(line)) continue;
      const bytes = encodeUtf8(line);
      const inUrl = encodeURIComponent(decodeUtf8(bytes));
      for (const form of [line, JSON.stringify(line).slice(1, -1), inUrl, decodeBytewise(bytes)]) this.values.add(form);
    }
  }

  /** Returns the places of the secrets in a text, in order. They may overlap. */
  private find(text: string): [from: number, to: number][] {
    const places: [number, number][] = [];
    if (text.length < MIN_LENGTH.secret) return places;
    for (const value of this.values) {
      for (let at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + value.length))
        places.push([at, at + value.length]);
      // A text that was shortened for people may end in the middle of a secret.
      for (let cut = text.indexOf("…"); cut >= 0; cut = text.indexOf("…", cut + 1)) {
        const from = text.lastIndexOf(value.slice(0, MIN_LENGTH.doubtful), cut);
        if (from >= 0 && value.startsWith(text.slice(from, cut))) places.push([from, cut]);
      }
    }
    for (const pattern of [URL_PASSWORD, AUTHORIZATION])
      for (const { 0: whole, 1: before = "", index } of text.matchAll(pattern))
        places.push([index + before.length, index + whole.length]);
    return places.sort(([one], [other]) => one - other);
  }
}

/** Decodes each byte as one character, so that places in the text are places in the bytes. */
function decodeBytewise(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += CHUNK)
    text += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + CHUNK)) as string;
  return text;
}
