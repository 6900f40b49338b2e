const KINDS = {
  Always: { assert_type: "always", must_hit: true },
  AlwaysOrUnreachable: { assert_type: "always", must_hit: false },
  Sometimes: { assert_type: "sometimes", must_hit: true },
  Reachable: { assert_type: "reachability", must_hit: true },
  Unreachable: { assert_type: "reachability", must_hit: false },
};

/** Returns a line in the format of Antithesis's SDKs. Without a condition, it is an entry of the catalog. */
export function lineOf(type: keyof typeof KINDS, message: string, condition?: boolean, more = {}): string {
  const assertion = {
    ...KINDS[type],
    id: message,
    message,
    display_type: type,
    hit: condition !== undefined,
    condition: condition ?? false,
    location: { class: "main", function: "commit", file: "/src/store.go", begin_line: 51, begin_column: 0 },
    details: null,
    ...more,
  };
  return `${JSON.stringify({ antithesis_assert: assertion })}\n`;
}
