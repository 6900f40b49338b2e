export { nothing } from "../counter.mjs";
