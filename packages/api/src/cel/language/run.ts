/** One evaluation: the values of its variables and the cost so far. */
import type { Value } from "./values.ts";

/** Variables by name. A getter is called only if the expression reads the variable. */
export type Inputs = Readonly<Record<string, Value>>;

/** The expression has reached its cost limit. The evaluation stops. */
export class CostExceeded extends Error {
  override readonly name: string = "CostExceeded";

  constructor() {
    super("operation cancelled: actual cost limit exceeded");
  }
}

export class Run {
  readonly inputs: Inputs;
  /** Variables of folds, by slot index. */
  readonly slots: Value[] = [];
  readonly #limit: number;
  #cost = 0;

  constructor(inputs: Inputs, limit: number) {
    this.inputs = inputs;
    this.#limit = limit;
  }

  get cost(): number {
    return this.#cost;
  }

  /** Adds to the cost. Throws `CostExceeded` above the limit. */
  spend(cost: number): void {
    this.#cost += cost;
    if (this.#cost > this.#limit) throw new CostExceeded();
  }
}

export type Step = (run: Run) => Value;
