import tychei from "seedrandom/lib/tychei.js";
import { RandomStream } from "../host/random.ts";
import type { Fingerprint } from "./fingerprint.ts";

/** A random stream that depends only on its name, and not on other draws of the run. */
export class NamedStream extends RandomStream {
  private generator: { int32(): number };

  constructor(name: string) {
    super();
    this.generator = tychei(name);
  }

  uint32(): number {
    return this.generator.int32() >>> 0;
  }

  /** Continues like a stream with another name. */
  rename(name: string): void {
    this.generator = tychei(name);
  }
}

/**
 * A random stream for a node. Its draws are part of the fingerprint. After the incarnation has ended, code that is
 * still returning gets only zeros, which do not affect the fingerprint.
 */
export class NodeStream extends NamedStream {
  private readonly fingerprint: Fingerprint;
  private readonly incarnation: { readonly alive: boolean };

  constructor(name: string, fingerprint: Fingerprint, incarnation: { readonly alive: boolean }) {
    super(name);
    this.fingerprint = fingerprint;
    this.incarnation = incarnation;
  }

  override uint32(): number {
    if (!this.incarnation.alive) return 0;
    const draw = super.uint32();
    this.fingerprint.mix(draw);
    return draw;
  }
}
