export * from "../../../explain/timeline/match.ts";
