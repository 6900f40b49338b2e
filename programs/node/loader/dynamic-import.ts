/** The function that takes the place of `import()`. Messages such as "… is not a function" show this name. */
export const IMPORT = "dynamicImport$";

const MAY_BE_IMPORT = /(?<![\w$.])import(?=\s*\()/g;

/**
 * Replaces each `import()` in CommonJS, which Node would serve with modules that all nodes share.
 *
 * CommonJS must work without a parser, so V8 tells calls from the same letters in comments, strings and names of
 * methods: a reserved word is valid in those places only.
 *
 * @param compile throws for invalid source
 */
export function withOwnImport(source: string, compile: (source: string) => unknown): string {
  const isValid = (text: string): boolean => {
    try {
      compile(text);
      return true;
    } catch {
      return false;
    }
  };
  const withoutAny = source.replaceAll(MAY_BE_IMPORT, "enum");
  if (withoutAny === source || isValid(withoutAny)) return source;
  return source.replaceAll(MAY_BE_IMPORT, (word: string, at: number) =>
    isValid(`${source.slice(0, at)}enum${source.slice(at + word.length)}`) ? word : IMPORT,
  );
}
