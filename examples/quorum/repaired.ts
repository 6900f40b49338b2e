export { default } from "./quorum.ts";
