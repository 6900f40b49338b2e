import { computed } from "../common.cjs";
