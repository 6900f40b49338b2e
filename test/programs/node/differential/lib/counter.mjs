export let count = 0;
export var late;
export function countTo(...values) {
  for (count of values);
  eval("late = 'evaluated'");
}
export function self() {
  return this;
}
export class Box {
  static Inner = class {};
}
export default async function* () {}
