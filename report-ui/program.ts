/**
 * The one script of the page, which its worker runs too. Both need the designs, the scenarios and the texts, so a script for
 * each would make every report half as large again. No module may therefore use the document while it is being loaded.
 */
import { serveRequests } from "./engine-room/worker.ts";
import { showPage } from "./main.tsx";

if ("document" in globalThis) showPage();
else serveRequests();
