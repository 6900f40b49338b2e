import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Contents, RecordContent } from "./contents.ts";

/** Finds the content of trace records. */
export class ContentIndex {
  private readonly records: readonly TraceRecord[];
  private readonly byRecord = new Map<number, RecordContent>();
  private readonly byPacket = new Map<number | undefined, RecordContent>();

  /** @param contents undefined for a run that an older version saved */
  constructor(records: readonly TraceRecord[], contents: Contents | undefined) {
    this.records = records;
    for (const content of contents ?? []) {
      this.byRecord.set(content.record, content);
      const data = records[content.record]?.data;
      if (data !== undefined && isEvent(data, "message-sent")) this.byPacket.set(data.number, content);
    }
  }

  /** Returns a record's content. The arrival or loss of a message has the content with which it was sent. */
  of(index: number): RecordContent | undefined {
    const data = this.records[index]?.data;
    const isUnderWay = data !== undefined && isEvent(data, "message-delivered", "message-dropped", "message-held");
    return (isUnderWay ? this.byPacket.get(data.number) : undefined) ?? this.byRecord.get(index);
  }
}
