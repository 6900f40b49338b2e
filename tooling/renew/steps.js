import { claims } from "./claims.js";
import { docs } from "./docs.js";
import { figures } from "./figures.js";
import { films } from "./films.js";
import { compiledGuides, guides } from "./guides.js";
import { pictures } from "./pictures.js";
import { realRows } from "./real-rows.js";
import { reruns } from "./reruns.js";
import { snapshots } from "./snapshots.js";
import { start } from "./start.js";
import { tutorialPictures } from "./tutorial-pictures.js";
import { tutorial } from "./tutorial.js";
import { variants } from "./variants.js";
import { verdicts } from "./verdicts.js";

/** The steps of `npm run renew`. Later steps show what earlier ones have written. */
export const STEPS = new Map(
  Object.entries({
    figures,
    verdicts,
    claims,
    start,
    variants,
    reruns,
    films,
    guides,
    tutorial,
    "compiled-guides": compiledGuides,
    "real-rows": realRows,
    docs,
    snapshots,
    pictures,
    "tutorial-pictures": tutorialPictures,
  }),
);
