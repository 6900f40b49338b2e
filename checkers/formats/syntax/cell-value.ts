import { withExactIntegers } from "../../text/exact-json.ts";
import { MAX_DEPTH, TOO_DEEP } from "../../text/nesting.ts";
import { msg } from "../../../host/text/translatable.ts";
import { parseEdn } from "./edn.ts";
import { HistoryFormatError } from "../format-error.ts";
import { requireShallow } from "./plain-value.ts";
import { pythonLiteral } from "./python-literal.ts";

/** What programs write for a missing value. */
const NOTHING = /^(?:null|nil|<nil>|\(nil\)|none|nan|<na>|\\n|nothing|undefined|optional\.empty)$/i;

/** Matches a value that may be missing, as Rust, Scala, Java and Haskell print it. */
const OPTIONAL = /^(?:(?:Some|Ok|Right|Optional)(?:\((.*)\)|\[(.*)\])|Just (.*))$/s;

/** Matches the constant of an enumeration as Python prints it. */
const CONSTANT = /^<\w+\.(\w+): .*>$/;

const TRUE = /^(?:true|True|TRUE)$/;
const FALSE = /^(?:false|False|FALSE)$/;

/** Matches an integer in a column that pandas reads as floating-point numbers, because other rows have no value. */
const WHOLE = /^(-?\d+)\.0$/;

/** Matches a number as spreadsheets shorten it. */
const SHORTENED = /^-?\d(?:[.,](\d+))?E\+(\d+)$/;

/**
 * Returns the value that a text without a type stands for: a number, a list or a map if it is written like one, and
 * otherwise the text itself. Different numbers never become one, so "1.10" and "007" stay texts.
 *
 * @returns undefined for blank text
 * @throws HistoryFormatError for a number that may stand for several values
 */
export function cellValue(text: string, line: number, depth = 0): unknown {
  const plain = text.trim();
  if (plain === "") return undefined;
  if (NOTHING.test(plain)) return null;
  if (TRUE.test(plain)) return true;
  if (FALSE.test(plain)) return false;
  const [optional, ...contents] = OPTIONAL.exec(plain) ?? [];
  if (optional !== undefined) {
    if (depth === MAX_DEPTH) throw new HistoryFormatError(line, TOO_DEEP);
    return cellValue(contents.find(Boolean) ?? "", line, depth + 1) ?? null;
  }
  const constant = CONSTANT.exec(plain)?.[1];
  if (constant !== undefined) return constant;
  const [, decimals = "", exponent] = SHORTENED.exec(plain) ?? [];
  if (exponent !== undefined) {
    if (Number(exponent) <= decimals.length) return Number(plain.replace(",", "."));
    throw new HistoryFormatError(line, msg`${plain} may stand for several values: export the column as text`);
  }
  const whole = WHOLE.exec(plain)?.[1] ?? plain;
  const number = Number(whole);
  if (String(number) === whole && (Number.isSafeInteger(number) || !Number.isInteger(number))) return number;
  return structured(plain, line) ?? text;
}

/** Returns undefined if a text is no list, no map and not in quotes. */
function structured(text: string, line: number): unknown {
  if (!/^(?:[[{("']|#\{)/.test(text)) return undefined;
  const value = pythonLiteral(withExactIntegers(text));
  requireShallow(value, line);
  if (value !== undefined) return value;
  try {
    // Lists without commas, as in Clojure, and as Go prints them.
    return parseEdn(text, line);
  } catch (error) {
    if (error instanceof HistoryFormatError) return undefined;
    throw error;
  }
}
