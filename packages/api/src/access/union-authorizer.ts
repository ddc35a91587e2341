/** Combines several authorizers: the first one that allows or denies decides. Pure. */
import type { AccessAttributes, User } from "../user.ts";
import type { AccessRules, Authorizer, Decision } from "./authorizer.ts";

const ADMINS = "system:masters";
const ALLOWED: Decision = { verdict: "allow", reason: "" };
const UNDECIDED: Decision = { verdict: "none", reason: "" };

/**
 * Cluster admins and the server itself may do everything, regardless of roles. This prevents a
 * lockout.
 */
export function isAdmin({ groups }: User): boolean {
  return groups.includes(ADMINS);
}

export const ADMIN_ACCESS: Authorizer = {
  decide: (user) => (isAdmin(user) ? ALLOWED : UNDECIDED),
};

export class UnionAuthorizer implements Authorizer {
  readonly #authorizers: readonly Authorizer[];

  constructor(authorizers: readonly Authorizer[]) {
    this.#authorizers = authorizers;
  }

  decide(user: User, asked: AccessAttributes): Decision | Promise<Decision> {
    return this.#decideFrom(0, "", { user, asked });
  }

  /**
   * Asks the authorizers, starting at index `start`. If no authorizer decides, the result lists all
   * their reasons.
   */
  #decideFrom(start: number, told: string, question: AccessRequest): Decision | Promise<Decision> {
    let reasons = told;
    for (let i = start; i < this.#authorizers.length; i++) {
      const decision = this.#authorizers[i]?.decide(question.user, question.asked) ?? UNDECIDED;
      if ("then" in decision) {
        const before = reasons;
        return decision.then((settled) =>
          settled.verdict === "none"
            ? this.#decideFrom(i + 1, joinReasons(before, settled.reason), question)
            : settled,
        );
      }
      if (decision.verdict !== "none") return decision;
      reasons = joinReasons(reasons, decision.reason);
    }
    return reasons === "" ? UNDECIDED : { verdict: "none", reason: reasons };
  }

  rulesOf(user: User, namespace: string): AccessRules {
    const all = this.#authorizers.flatMap((one) => one.rulesOf?.(user, namespace) ?? []);
    const errors = all.flatMap(({ evaluationError }) => evaluationError ?? []);
    return {
      resourceRules: all.flatMap(({ resourceRules }) => resourceRules),
      nonResourceRules: all.flatMap(({ nonResourceRules }) => nonResourceRules),
      incomplete: all.some(({ incomplete }) => incomplete),
      ...(errors.length > 0 ? { evaluationError: errors.join(", ") } : {}),
    };
  }
}

interface AccessRequest {
  readonly user: User;
  readonly asked: AccessAttributes;
}

function joinReasons(before: string, reason: string): string {
  return before === "" || reason === "" ? before + reason : `${before}\n${reason}`;
}
