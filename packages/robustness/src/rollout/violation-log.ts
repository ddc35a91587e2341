/** Collects the violations of a run. */
import type { Violation } from "../history/history.ts";
import type { World } from "../world/world.ts";
import type { RolloutGuarantee } from "./rollout-guarantees.ts";

/**
 * Maximum number of stored violations. The first few usually reveal every bug, and each one takes
 * memory.
 */
const VIOLATIONS_MAX = 20;

export class ViolationLog {
  readonly violations: Violation[] = [];
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  recordViolation(guarantee: RolloutGuarantee, text: string): void {
    if (this.violations.length >= VIOLATIONS_MAX) return;
    this.violations.push({ guarantee, text, atMs: this.#world.nowMs });
    this.#world.trace.add({ kind: "violation", text: `${guarantee}: ${text}` });
  }
}
