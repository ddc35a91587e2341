/**
 * Supplies authorization decisions to CEL expressions, which are synchronous. If a decision needs
 * an external request, the expression is evaluated again once the answer has arrived.
 */
import type { AccessAttributes, User } from "@sagong/api";
import type { Authorizer, Decision } from "@sagong/api/access";
import type { Decide } from "@sagong/api/cel";

class DecisionPendingError extends Error {
  override readonly name: string = "DecisionPendingError";
  readonly answer: Promise<unknown>;

  constructor(answer: Promise<unknown>) {
    super("the authorizer has not answered yet");
    this.answer = answer;
  }
}

export class AccessDecisionCache {
  readonly #authorizer: Authorizer;
  readonly #known = new Map<string, Decision>();

  constructor(authorizer: Authorizer) {
    this.#authorizer = authorizer;
  }

  readonly decide: Decide = (user, attributes) => {
    const { verdict, reason } = this.#decisionOf(user, attributes);
    return { isAllowed: verdict === "allow", reason };
  };

  /** Resolves with the result of `evaluate`, once the authorizer has answered all its checks. */
  async of<T>(evaluate: () => T): Promise<T> {
    for (;;) {
      try {
        return evaluate();
      } catch (error) {
        if (!(error instanceof DecisionPendingError)) throw error;
        await error.answer;
      }
    }
  }

  /** Throws `DecisionPendingError`. */
  #decisionOf(user: User, attributes: AccessAttributes): Decision {
    const key = JSON.stringify([user.name, attributes]);
    const known = this.#known.get(key);
    if (known) return known;
    const decided = this.#authorizer.decide(user, attributes);
    if (!("then" in decided)) return decided;
    throw new DecisionPendingError(decided.then((decision) => this.#known.set(key, decision)));
  }
}
