/** Numbers the reads of a member, so that invariants can tell which of them began after they last looked. */
export class ReadCounts {
  begun = 0;
  /** The number of the read that was admitted last, and the last entry that its data includes. */
  served = 0;
  index = 0;

  /** @returns the number of a new read */
  begin(): number {
    return ++this.begun;
  }

  serve(read: number, index: number): void {
    this.served = read;
    this.index = index;
  }
}
