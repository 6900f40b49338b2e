import type { RandomStream } from "../../host/random.ts";
import type { Kernel } from "../kernel.ts";
import type { DiskEvent } from "./disk-events.ts";
import { DISK_FAULT_TRAITS, type DiskCall, type DiskFault } from "./disk-fault.ts";

/** Selects the calls that a fault hits. A call must match every field that is set. */
export interface FaultRule {
  readonly fault: DiskFault;
  /** Default: all calls that the fault can hit. */
  readonly calls?: readonly DiskCall[];
  /** Matches the path given to the call, or the present one of its open file. For a rename or link, either may match. */
  readonly path?: RegExp;
  /** Skips the first N matching calls. Default: 0. */
  readonly skip?: number;
  /** Hits at most N times. Default: unlimited. */
  readonly times?: number;
  /** The probability that a remaining match is hit, in millionths. Default: all are hit. */
  readonly perMillion?: number;
}

/** A call that may be hit. */
export interface FaultTarget {
  /** Whether the fault would affect this call. If not, the rule waits for the next match. */
  isAffectedBy(fault: DiskFault): boolean;
}

const ALWAYS_AFFECTED: FaultTarget = { isAffectedBy: () => true };

/** A rule in force. */
export class ActiveFault {
  readonly rule: FaultRule;
  /** The number of calls hit so far. */
  fired = 0;
  /** Draws the parameters that the fault leaves open. */
  readonly random: RandomStream;
  private readonly calls: readonly DiskCall[] | undefined;
  private passed = 0;

  constructor(rule: FaultRule, random: RandomStream) {
    this.rule = rule;
    this.random = random;
    this.calls = rule.calls ?? DISK_FAULT_TRAITS[rule.fault.kind].calls;
  }

  /** Decides whether the rule hits a call. Call it once per call, since it counts matches. */
  affects(call: DiskCall, path: string, destination: string | undefined, target: FaultTarget): boolean {
    const { rule } = this;
    if (this.fired >= (rule.times ?? Infinity)) return false;
    if (this.calls !== undefined && !this.calls.includes(call)) return false;
    if (rule.path !== undefined && !rule.path.test(path)) {
      if (destination === undefined || !rule.path.test(destination)) return false;
    }
    if (!target.isAffectedBy(rule.fault)) return false;
    if (this.passed < (rule.skip ?? 0)) {
      this.passed++;
      return false;
    }
    if (rule.perMillion !== undefined && !this.random.chance(rule.perMillion, 1_000_000)) return false;
    this.fired++;
    return true;
  }
}

/** The fault rules of one disk. Each call consults them when it completes. */
export class FaultRules {
  /** Called when a lost device is available again. */
  onRestored: () => void = () => undefined;
  private readonly kernel: Kernel;
  private readonly disk: string;
  private readonly emit: (event: DiskEvent) => void;
  private rules: ActiveFault[] = [];
  private added = 0;
  private lostBy: ActiveFault | undefined;

  /** @param emit adds an event to the trace */
  constructor(kernel: Kernel, disk: string, emit: (event: DiskEvent) => void) {
    this.kernel = kernel;
    this.disk = disk;
    this.emit = emit;
  }

  /** Whether there is any rule. Calls check this first, because usually there is none. */
  get active(): boolean {
    return this.rules.length > 0;
  }

  /** The rules in force, oldest first. */
  get all(): readonly ActiveFault[] {
    return this.rules;
  }

  /** Whether the device has been lost. Background writes by the operating system fail too then. */
  get deviceLost(): boolean {
    return this.lostBy !== undefined;
  }

  /**
   * Adds a rule. If several rules match a call, the oldest hits.
   *
   * @throws RangeError if the rule can never hit, or if its pattern keeps state between calls
   */
  add(rule: FaultRule): ActiveFault {
    const { path, calls, fault } = rule;
    if (path !== undefined && (path.global || path.sticky)) {
      throw new RangeError(`a fault's path pattern must not keep state: drop the flags "g" and "y" of ${String(path)}`);
    }
    const possible = DISK_FAULT_TRAITS[fault.kind].calls;
    const wrong = calls?.find((call) => possible?.includes(call) === false);
    if (wrong !== undefined) {
      throw new RangeError(
        `the fault "${fault.kind}" cannot be injected into ${wrong}, only into ${possible?.join(" and ") ?? ""}`,
      );
    }
    const active = new ActiveFault(rule, this.kernel.random(`disk/${this.disk}/fault-${this.added++}`));
    this.rules.push(active);
    this.emit({ kind: "fault-added", disk: this.disk, fault: fault.kind });
    return active;
  }

  /** Removes a rule. Its damage to the disk remains, but a device that it took away becomes available again. */
  remove(fault: ActiveFault): void {
    if (!this.rules.includes(fault)) return;
    this.rules = this.rules.filter((each) => each !== fault);
    this.emit({ kind: "fault-removed", disk: this.disk, fault: fault.rule.fault.kind, fired: fault.fired });
    if (this.lostBy !== fault) return;
    this.lostBy = undefined;
    this.emit({ kind: "device-back", disk: this.disk });
    this.onRestored();
  }

  /** Removes all rules. */
  clear(): void {
    for (const fault of this.rules) this.remove(fault);
  }

  /** Returns the fault that hits a call, if any. */
  decide(
    call: DiskCall,
    path: string,
    destination: string | undefined,
    target: FaultTarget = ALWAYS_AFFECTED,
  ): ActiveFault | undefined {
    if (this.lostBy !== undefined) return this.lostBy;
    for (const each of this.rules) {
      if (!each.affects(call, path, destination, target)) continue;
      if (each.rule.fault.kind === "device-lost") {
        this.lostBy = each;
        this.emit({ kind: "device-lost", disk: this.disk });
      }
      this.kernel.fingerprint.mix(each.fired);
      return each;
    }
    return undefined;
  }
}
