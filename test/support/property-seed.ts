import fc from "fast-check";

/** "random" draws new examples in each run, to search further. A number repeats the examples of an earlier run. */
const wanted = process.env["FAULTLINE_PROPERTY_SEED"] ?? "1";
// fast-check prints negative seeds too.
if (!/^(random|-?\d+)$/.test(wanted)) {
  throw new RangeError(`FAULTLINE_PROPERTY_SEED must be a whole number or 'random', not '${wanted}'`);
}

// Fixed by default, so that the same commit always gives the same result.
if (wanted !== "random") fc.configureGlobal({ seed: Number(wanted) });
