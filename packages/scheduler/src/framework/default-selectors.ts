/**
 * Builds selectors that match a pod's siblings, from the selectors of its services and its
 * controller (kube-scheduler's DefaultSelector). These selectors spread pods that have no spread
 * constraints. Pure.
 */
import { apiVersionOf, type KubeObject, type Resource } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";

type EqualitySelector = Readonly<Record<string, string>>;

export class DefaultSelectors {
  /** Selectors of services by namespace and name. */
  readonly #services = new Map<string, Map<string, EqualitySelector>>();
  /** Selectors of controllers by apiVersion, kind, namespace and name. */
  readonly #controllers = new Map<string, LabelSelector>();

  /** `selector` is undefined if the service is gone or has no selector. */
  setService({ metadata }: KubeObject, selector: EqualitySelector | undefined): void {
    const { namespace = "", name = "" } = metadata;
    const services = this.#services.get(namespace) ?? new Map<string, EqualitySelector>();
    if (selector && Object.keys(selector).length > 0) services.set(name, selector);
    else services.delete(name);
    if (services.size > 0) this.#services.set(namespace, services);
    else this.#services.delete(namespace);
  }

  /** `selector` is undefined if the controller is gone. */
  setController(
    resource: Resource,
    { metadata }: KubeObject,
    selector: LabelSelector | undefined,
  ): void {
    const { namespace = "", name = "" } = metadata;
    const key = controllerKey(namespace, {
      apiVersion: apiVersionOf(resource),
      kind: resource.kind,
      name,
    });
    if (selector) this.#controllers.set(key, selector);
    else this.#controllers.delete(key);
  }

  /** The combined selector of the pod's services and its controller. Undefined if there is none. */
  of({ metadata }: Pod): LabelSelector | undefined {
    const { namespace = "", labels = {}, ownerReferences = [] } = metadata;
    const matchLabels: Record<string, string> = {};
    for (const selector of this.#services.get(namespace)?.values() ?? []) {
      const equal = Object.entries(selector);
      if (equal.every(([key, value]) => labels[key] === value))
        Object.assign(matchLabels, selector);
    }
    const owner = ownerReferences.find(({ controller }) => controller === true);
    const own = owner && this.#controllers.get(controllerKey(namespace, owner));
    Object.assign(matchLabels, own?.matchLabels);
    const matchExpressions = own?.matchExpressions ?? [];
    const isEmpty = Object.keys(matchLabels).length + matchExpressions.length === 0;
    return isEmpty ? undefined : { matchLabels, matchExpressions };
  }
}

function controllerKey(
  namespace: string,
  {
    apiVersion,
    kind,
    name,
  }: { readonly apiVersion: string; readonly kind: string; readonly name: string },
): string {
  return `${apiVersion}/${kind}/${namespace}/${name}`;
}
