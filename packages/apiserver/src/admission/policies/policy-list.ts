/** All policies of one kind with their bindings, prepared for matching against writes. */
import type { KubeObject, ResourceCatalogue, Stored } from "@sagong/api";
import type { MatchResources, ParamKind, ParamRef } from "@sagong/api/gen/admissionregistration-v1";
import { WriteMatcher } from "../matching/write-matcher.ts";
import { WriteKindCache, type KindOfWrite } from "../write-kind-cache.ts";

/** The fields that validating and mutating policies have in common. */
export interface Policy extends KubeObject {
  readonly spec?:
    | {
        readonly matchConstraints?: MatchResources | undefined;
        readonly paramKind?: ParamKind | undefined;
        readonly failurePolicy?: string | undefined;
      }
    | undefined;
}

export interface Binding extends KubeObject {
  readonly spec?:
    | {
        readonly policyName?: string | undefined;
        readonly paramRef?: ParamRef | undefined;
        readonly matchResources?: MatchResources | undefined;
      }
    | undefined;
}

export interface BoundPolicy<P extends Policy, B extends Binding> {
  readonly policy: Stored<P>;
  readonly matcher: WriteMatcher;
  readonly bindings: readonly {
    readonly binding: Stored<B>;
    /** If undefined, the binding applies to everything that the policy matches. */
    readonly matcher: WriteMatcher | undefined;
  }[];
}

export class PolicyList<P extends Policy, B extends Binding> {
  readonly #concerned: WriteKindCache<readonly BoundPolicy<P, B>[]>;

  constructor(
    policies: readonly Stored<P>[],
    bindings: readonly Stored<B>[],
    catalogue: ResourceCatalogue,
  ) {
    const bound = policies.flatMap((policy) => {
      const own = bindings.filter(({ spec }) => spec?.policyName === policy.metadata.name);
      const match = policy.spec?.matchConstraints;
      if (own.length === 0 || !match) return []; // Without a binding the policy has no effect.
      return {
        policy,
        matcher: new WriteMatcher(match, catalogue),
        bindings: own.map((binding) => {
          const { matchResources } = binding.spec ?? {};
          const matcher = matchResources && new WriteMatcher(matchResources, catalogue);
          return { binding, matcher };
        }),
      };
    });
    this.#concerned = new WriteKindCache((write) =>
      bound.filter(({ matcher }) => matcher.mayMatch(write)),
    );
  }

  /** The policies that may apply to this kind of write. */
  of(write: KindOfWrite): readonly BoundPolicy<P, B>[] {
    return this.#concerned.of(write);
  }
}
