/** Draws and shrinks the arguments of an operation. fast-check is optional, so its arbitraries are known by their methods. */
import type { RandomStream } from "../../host/random.ts";
import { copyArguments } from "../../runs/workloads/plain-data.ts";
import { NamedStream } from "../../sim/random.ts";
import type { Arguments } from "../../topologies/operations/custom-operation.ts";
import type { ArgumentSources, WorkloadOperation } from "../../topologies/definition/workload.ts";
import type { OperationDefinition } from "./definition.ts";
import { withoutStrictMode } from "../../sim/strict-mode.ts";
import { blame } from "../../runs/workloads/mistakes.ts";

/** Each simpler value costs the shrinker some runs. */
const MAX_SHRINKS = 4;

interface Arbitrary {
  generate(random: ArbitraryRandom, biasFactor: undefined): { readonly value: unknown };
  canShrinkWithoutContext(value: unknown): boolean;
  shrink(value: unknown, context: undefined): Iterable<{ readonly value: unknown }>;
}

function isArbitrary(given: unknown): given is Arbitrary {
  const { generate, canShrinkWithoutContext } = Object(given) as Partial<Arbitrary>;
  return typeof generate === "function" && typeof canShrinkWithoutContext === "function";
}

/** A whole number as fast-check 3 passes it: its sign, and its digits to the base 2^32. */
interface ArrayInt {
  readonly sign: number;
  readonly data: readonly number[];
}

/** Stands in for fast-check's class `Random`, so that the plan's seed decides what an arbitrary draws. */
class ArbitraryRandom {
  private readonly seed: number;
  private draws: number;

  constructor(seed: number, draws = 0) {
    this.seed = seed;
    this.draws = draws;
  }

  clone(): ArbitraryRandom {
    return new ArbitraryRandom(this.seed, this.draws);
  }

  nextInt(min = -0x8000_0000, max = 0x7fff_ffff): number {
    return Number(this.nextBigInt(BigInt(min), BigInt(max)));
  }

  nextBigInt(min: bigint, max: bigint): bigint {
    const stream = new NamedStream(`${this.seed}/${this.draws++}`);
    const span = max - min + 1n;
    // With 32 bits to spare, the remainder favours no value noticeably.
    let draw = 0n;
    for (let left = span << 32n; left > 0n; left >>= 32n) draw = (draw << 32n) | BigInt(stream.uint32());
    return min + (draw % span);
  }

  nextArrayInt(min: ArrayInt, max: ArrayInt): ArrayInt {
    const join = ({ sign, data }: ArrayInt): bigint =>
      BigInt(sign) * data.reduce((sum, digit) => (sum << 32n) + BigInt(digit), 0n);
    const draw = this.nextBigInt(join(min), join(max));
    const size = draw < 0n ? -draw : draw;
    return { sign: draw < 0n ? -1 : 1, data: [Number(size >> 32n), Number(size & 0xffff_ffffn)] };
  }

  next(bits: number): number {
    return this.nextInt(0, (1 << bits) - 1);
  }

  nextBoolean(): boolean {
    return this.nextInt(0, 1) === 1;
  }

  nextDouble(): number {
    return this.nextInt(0, Number.MAX_SAFE_INTEGER) / (Number.MAX_SAFE_INTEGER + 1);
  }
}

function drawValue(given: unknown, random: RandomStream): unknown {
  if (!isArbitrary(given)) return given;
  return withoutStrictMode(() => given.generate(new ArbitraryRandom(random.uint32()), undefined).value);
}

function shrinkValue(given: unknown, value: unknown): unknown[] {
  if (!isArbitrary(given) || !given.canShrinkWithoutContext(value)) return [];
  const simpler: unknown[] = [];
  for (const shrunk of given.shrink(value, undefined)) if (simpler.push(shrunk.value) === MAX_SHRINKS) break;
  return simpler;
}

/** @param definedAt names the user's line in an error that none of their functions has thrown */
export function compileArguments(
  op: string,
  given: NonNullable<OperationDefinition["arguments"]>,
  definedAt: Error,
): Pick<WorkloadOperation, "draw" | "shrink"> {
  const copy = (drawn: unknown): Arguments => {
    try {
      return copyArguments(op, drawn);
    } catch (error) {
      throw blame(error, typeof given === "function" ? given : definedAt);
    }
  };
  if (typeof given === "function") return { draw: (sources) => copy(given(sources)), shrink: () => [] };
  if (isArbitrary(given)) {
    return {
      draw: ({ random }) => copy(drawValue(given, random)),
      shrink: (drawn) => shrinkValue(given, drawn).map(copy),
    };
  }
  const fields = Object.entries(given);
  return {
    draw: ({ random }: ArgumentSources) =>
      copy(Object.fromEntries(fields.map(([name, field]) => [name, drawValue(field, random)]))),
    shrink: (drawn) =>
      fields.flatMap(([name, field]) =>
        shrinkValue(field, drawn[name]).map((value) => copy({ ...drawn, [name]: value })),
      ),
  };
}
