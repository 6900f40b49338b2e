import { useEffect, useState } from "preact/hooks";
import { embeddedText } from "../shell/embedded.ts";
import { parseLessons, type Lesson } from "./lesson.ts";

/** Returns the lessons that the page contains; none until they are unpacked. */
export function useLessons(): readonly Lesson[] {
  const [lessons, setLessons] = useState<readonly Lesson[]>([]);
  useEffect(() => void embeddedText("lessons").then((list = "[]") => setLessons(parseLessons(list))), []);
  return lessons;
}
