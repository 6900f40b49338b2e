import type { DesignFamily } from "../definition/family.ts";
import { single } from "./single.ts";

export const singleFamily = {
  name: "single",
  modes: [single],
  playground: [single],
} as const satisfies DesignFamily;
