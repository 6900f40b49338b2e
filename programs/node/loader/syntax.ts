/** A node of an ESTree, with the fields that matter here. */
export interface Syntax {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly kind?: string;
  readonly await?: boolean;
  readonly computed?: boolean;
  readonly shorthand?: boolean;
  readonly value?: unknown;
  readonly id?: Syntax | null;
  readonly key?: Syntax;
  readonly body?: unknown;
  readonly source?: Syntax | null;
  readonly attributes?: readonly Syntax[];
  readonly declaration?: Syntax | null;
  readonly declarations?: readonly Syntax[];
  readonly specifiers?: readonly Syntax[];
  readonly local?: Syntax;
  readonly imported?: Syntax;
  readonly exported?: Syntax | null;
  readonly meta?: Syntax;
  readonly callee?: Syntax;
  readonly left?: Syntax;
  readonly argument?: Syntax;
  readonly properties?: readonly Syntax[];
  readonly params?: readonly Syntax[];
  readonly param?: Syntax | null;
  readonly init?: Syntax | null;
  readonly cases?: readonly Syntax[];
  readonly consequent?: unknown;
  readonly phase?: string | null;
  readonly expression?: unknown;
  readonly decorators?: readonly Syntax[];
  readonly superClass?: Syntax | null;
  readonly declare?: boolean;
  readonly static?: boolean;
  readonly async?: boolean;
  readonly generator?: boolean;
  readonly elements?: readonly (Syntax | null)[];
}

/** Visits the nodes directly below one, each with the name of the field that holds it. */
export function forEachChild(node: Syntax, visit: (child: Syntax, field: string) => void): void {
  for (const [field, value] of Object.entries(node)) {
    if (typeof value !== "object" || value === null) continue;
    for (const child of (Array.isArray(value) ? value : [value]) as (Partial<Syntax> | null)[]) {
      if (child?.type !== undefined) visit(child as Syntax, field);
    }
  }
}

/** Changes to a source that keep its lines. Those at the same place apply in the order in which they were made. */
export class Edits {
  private readonly source: string;
  private readonly edits: { readonly start: number; readonly end: number; readonly text: string }[] = [];

  constructor(source: string) {
    this.source = source;
  }

  replace(start: number, end: number, text: string): void {
    this.edits.push({ start, end, text: text + this.source.slice(start, end).replaceAll(/[^\n]/g, "") });
  }

  insert(at: number, text: string): void {
    this.replace(at, at, text);
  }

  result(): string {
    let done = 0;
    let text = "";
    for (const edit of this.edits.toSorted((a, b) => a.start - b.start)) {
      text += this.source.slice(done, edit.start) + edit.text;
      done = edit.end;
    }
    return text + this.source.slice(done);
  }
}
