import assert from "node:assert/strict";

/** Asserts that a test of Faultline fails, and in the known way. Prints the finding. */
export const finds = (pattern, failing) =>
  assert.rejects(failing, (error) => {
    console.log(error.message);
    return pattern.test(error.message);
  });
