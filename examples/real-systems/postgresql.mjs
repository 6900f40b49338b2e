// WAL streaming as repaired: a commit waits for the only standby, which an operator promotes.
export { default } from "../postgresql/table/row-13.mjs";
