import "./reads-early.mjs";
export class Shape {}
