import "../counter.mjs" with { type: "json" };
