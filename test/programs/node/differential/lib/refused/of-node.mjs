import "../loud.mjs";
import { joinn } from "node:path";
