import { count } from "../counter.mjs";
count = 1;
