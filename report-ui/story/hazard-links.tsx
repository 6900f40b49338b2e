import type { HazardId } from "../../scenarios/hazards/all.ts";
import { familyOf, type Family } from "../../topologies/families.ts";
import { scriptAddress } from "../film/script-address.ts";
import { useLessons } from "../lesson/use-lessons.ts";
import { usePage } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";

/** The lesson that explains a hazard, and the lessons that do so better for one family of designs. */
const LESSONS: Readonly<Record<HazardId, { readonly usual: string } & Partial<Record<Family, string>>>> = {
  compaction: { usual: "vanishing-table" },
  manifest: { usual: "vanishing-table" },
  lag: { usual: "local-read", "shared-disk": "shared-disk" },
  partition: { usual: "minority-partition", "shared-disk": "shared-disk", "wal-stream": "acknowledgement" },
  crash: {
    usual: "acknowledgement",
    single: "write-path",
    "shared-disk": "shared-disk",
    raft: "election",
    sharded: "election",
  },
  "disk-lost": { usual: "acknowledgement", "shared-disk": "shared-disk" },
};

/** Returns the id of the lesson that belongs to the story of a cell. */
export function lessonOf(hazard: HazardId, design: string): string {
  return LESSONS[hazard][familyOf(design)] ?? LESSONS[hazard].usual;
}

/** Leads from the story of a hazard to its lesson, and to the playground with its script. */
export function HazardLinks({ hazard, design }: { readonly hazard: HazardId; readonly design: string }) {
  const page = usePage();
  const name = lessonOf(hazard, design);
  const title = useLessons().find(({ id }) => id === name)?.title[page.language.value];
  const script = scriptAddress(hazard, design);
  return (
    <>
      <a class="button" href={formatRoute({ at: "lesson", settings: { name } })} title={title}>
        {page.say("told-lesson")}
      </a>
      {script !== undefined && (
        <a class="button" href={script}>
          {page.say("told-playground")}
        </a>
      )}
    </>
  );
}
