export * from "../../../explain/timeline/query.ts";
