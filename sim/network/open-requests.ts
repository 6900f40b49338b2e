import type { AnswerWatch } from "../../host/requests.ts";
import type { Kernel } from "../kernel.ts";

/** The requests that a node has received and not answered yet. */
export class OpenRequests implements AnswerWatch {
  private readonly kernel: Kernel;
  /** The true time at which each request arrived; Infinity in the places that are free. */
  private readonly arrivals: number[] = [];
  private readonly freePlaces: number[] = [];

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  noteArrival(): number {
    const place = this.freePlaces.pop() ?? this.arrivals.length;
    this.arrivals[place] = this.kernel.now;
    return place;
  }

  noteAnswer(place: number): void {
    this.arrivals[place] = Infinity;
    this.freePlaces.push(place);
  }

  /** Returns how many of them arrived before a moment. */
  countOlder(before: number): number {
    return this.arrivals.filter((arrival) => arrival < before).length;
  }
}
