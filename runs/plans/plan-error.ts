import { inEnglish, type Translatable } from "../../host/text/translatable.ts";

/** A plan or test refers to something that this build does not have. */
export class PlanError extends Error {
  override readonly name = "PlanError";
  readonly said: string | Translatable;

  constructor(problem: string | Translatable) {
    super(inEnglish(problem));
    this.said = problem;
  }
}
