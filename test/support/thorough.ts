/** Whether the tests run at their full size, as in the gate: `npm run test:thorough`. */
export const THOROUGH = process.env["MODE"] === "thorough";
