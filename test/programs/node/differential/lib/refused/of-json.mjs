import { port } from "../settings.json" with { type: "json" };
