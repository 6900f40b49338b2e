import type { DesignFamily } from "../definition/family.ts";
import { single } from "./single.ts";

export const singleFamily = {
  name: "single",
  colour: "slate",
  modes: [single],
  playground: [single],
  compared: [{ group: "single", place: 1, modes: [single] }],
} as const satisfies DesignFamily;
