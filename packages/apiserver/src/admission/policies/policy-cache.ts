/** Caches the policies of one kind. They are prepared again only after a change. */
import type { Resource, Stored } from "@sagong/api";
import type { AdmissionReader, AdmissionRequest } from "../admission.ts";
import { isSubresourceSideEffect } from "../matching/subresource.ts";
import { kindOfWrite } from "../matching/versioned-attributes.ts";
import type { StaticManifests } from "../read-static-manifests.ts";
import { type Binding, type BoundPolicy, type Policy, PolicyList } from "./policy-list.ts";

const NONE: readonly never[] = [];

interface CachedPolicies<P extends Policy, B extends Binding> {
  readonly policies: readonly P[];
  readonly bindings: readonly B[];
  readonly list: PolicyList<P, B>;
}

export class PolicyCache<P extends Policy, B extends Binding> {
  readonly #policies: Resource<P>;
  readonly #bindings: Resource<B>;
  #known: CachedPolicies<P, B> | undefined;
  readonly #staticPolicies: readonly Stored<P>[];
  readonly #staticBindings: readonly Stored<B>[];
  #static: PolicyList<P, B> | undefined;

  constructor(policies: Resource<P>, bindings: Resource<B>, manifests?: StaticManifests) {
    this.#staticPolicies = manifests?.(policies) ?? NONE;
    this.#staticBindings = manifests?.(bindings) ?? NONE;
    this.#policies = policies;
    this.#bindings = bindings;
  }

  /** The policies that may apply to the write. Returns an empty list immediately if there are none. */
  of(
    request: AdmissionRequest,
    reader: AdmissionReader,
  ): readonly BoundPolicy<P, B>[] | Promise<readonly BoundPolicy<P, B>[]> {
    const stored = this.#storedOf(request, reader);
    if (this.#staticBindings.length === 0 || isSubresourceSideEffect(request)) return stored;
    this.#static ??= new PolicyList(this.#staticPolicies, this.#staticBindings, reader.catalogue);
    const first = this.#static.of(kindOfWrite(request));
    return Promise.resolve(stored).then((rest) => [...first, ...rest]);
  }

  #storedOf(
    request: AdmissionRequest,
    reader: AdmissionReader,
  ): readonly BoundPolicy<P, B>[] | Promise<readonly BoundPolicy<P, B>[]> {
    const policies = reader.all(this.#policies);
    if (policies instanceof Promise) return policies.then(() => this.#storedOf(request, reader));
    if (policies.length === 0) return NONE;
    const bindings = reader.all(this.#bindings);
    if (bindings instanceof Promise) return bindings.then(() => this.#storedOf(request, reader));
    // Writes of policies themselves are exempt, so that a broken policy can always be deleted.
    const isExempt = request.kind.group === "admissionregistration.k8s.io";
    if (bindings.length === 0 || isExempt || isSubresourceSideEffect(request)) return NONE;
    if (this.#known?.policies !== policies || this.#known.bindings !== bindings) {
      const list = new PolicyList(policies, bindings, reader.catalogue);
      this.#known = { policies, bindings, list };
    }
    return this.#known.list.of(kindOfWrite(request));
  }
}
