/** Splits text that arrives in chunks into parts: lines, or elements of a list. Chunks may end anywhere. */
export interface TextParts {
  push(text: string): void;
  /** Ends the text. @throws HistoryFormatError if the last part is incomplete */
  end(): void;
}

/** Receives a part and the number of the line on which it begins. */
export type TakePart = (part: string, line: number) => void;

/**
 * The maximum length of a part, in UTF-16 code units. Without a limit, an unclosed quote would collect the rest of the
 * file as one part until memory runs out.
 */
export const MAX_PART_LENGTH = 16_777_216;
