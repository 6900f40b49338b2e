import { count } from "../stars.mjs";
