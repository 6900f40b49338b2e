import { expect, test } from "vitest";
import { remark, selectSentences } from "../../../../explain/story/missed/explain-miss.ts";
import { phrase } from "../../../../explain/story/missed/words.ts";

const about = (host: string) => phrase("waited-for-nobody", { host });
const several = (name: string, length: number) => Array.from({ length }, (_, at) => about(`${name}${at}`));

test("details give way to a reason that comes after them, and the order stays", () => {
  const details = several("detail", 10);
  const kept = selectSentences([...remark("detail", ...details), ...remark("reason", about("reason"))]);
  expect(kept).toEqual([...details.slice(0, 5), about("reason")]);
});

test("the first reason is told even if the frame has taken all the room", () => {
  const [frame, reasons] = [several("frame", 7), several("reason", 2)];
  expect(selectSentences([...remark("frame", ...frame), ...remark("reason", ...reasons)])).toEqual([
    ...frame,
    reasons[0],
  ]);
});
