/**
 * Runs the admission plug-ins on a write, one after the other. The relevant plug-ins are selected
 * once per kind of write. A plug-in that has nothing to check costs only a function call.
 */
import { type KubeObject, qualifiedResource } from "@sagong/api";
import type { ApiServerAddOns } from "./add-ons.ts";
import type {
  AdmissionPlugin,
  AdmissionReader,
  AdmissionRequest,
  ReinvocationState,
} from "./admission.ts";
import { isHostProcessCheck } from "./pod-security/host-processes.ts";
import { POD_SECURITY } from "./pod-security/pod-security.ts";
import { BINDING_ESCALATION, ROLE_ESCALATION } from "./role-escalation.ts";
import { type KindOfWrite, WriteKindCache } from "./write-kind-cache.ts";

interface MatchingPlugins {
  readonly admitting: readonly Required<Pick<AdmissionPlugin, "admit">>[];
  readonly validating: readonly Required<Pick<AdmissionPlugin, "validate">>[];
}

export class AdmissionChain {
  readonly #pluginsByWrite: WriteKindCache<MatchingPlugins>;
  readonly #addOns: ApiServerAddOns;
  readonly #names: readonly string[];
  readonly #podSecurity: AdmissionPlugin | undefined;

  /**
   * `plugins` are in running order. The privilege escalation checks are always added. `names` lists
   * all enabled plug-ins, including those that are implemented elsewhere.
   */
  constructor(
    plugins: readonly AdmissionPlugin[],
    names: readonly string[] = plugins.map(({ name }) => name),
    addOns: ApiServerAddOns = {},
  ) {
    this.#addOns = addOns;
    this.#names = names;
    this.#podSecurity = plugins.find(({ name }) => name === POD_SECURITY);
    this.#pluginsByWrite = new WriteKindCache((write) => {
      const all = [...plugins, ROLE_ESCALATION, BINDING_ESCALATION];
      const concerned = all.filter((plugin) => pluginHandlesWrite(plugin, write));
      return {
        admitting: concerned.filter((plugin) => "admit" in plugin) as MatchingPlugins["admitting"],
        validating: concerned.filter(
          (plugin) => "validate" in plugin,
        ) as MatchingPlugins["validating"],
      };
    });
  }

  has(name: string): boolean {
    return this.#names.includes(name);
  }

  /** Resolves with the object after all changes by plug-ins. Rejects with the first refusal. */
  async admit(request: AdmissionRequest, reader: AdmissionReader): Promise<KubeObject> {
    const { admitting } = this.#pluginsByWrite.of(kindOfWrite(request));
    if (admitting.length === 0 || isHostProcessCheck(request)) return request.object;
    const kept = new Map<string, unknown>();
    let isAgain = false;
    const requestReinvocation = (): void => {
      isAgain = true;
    };
    const round = async (object: KubeObject, rounds: ReinvocationState): Promise<KubeObject> => {
      let now = object;
      for (const plugin of admitting) {
        const next = plugin.admit(
          { ...request, object: now, rounds, addOns: this.#addOns },
          reader,
        );
        now = next instanceof Promise ? await next : next;
      }
      return now;
    };
    const first = await round(request.object, { isSecond: false, requestReinvocation, kept });
    return isAgain ? round(first, { isSecond: true, requestReinvocation, kept }) : first;
  }

  /** Validates the object to be stored or deleted. Rejects with the first refusal. */
  async validate(request: AdmissionRequest, reader: AdmissionReader): Promise<void> {
    if (isHostProcessCheck(request)) return this.#podSecurity?.validate?.(request, reader);
    for (const plugin of this.#pluginsByWrite.of(kindOfWrite(request)).validating) {
      const judged = plugin.validate(request, reader);
      if (judged instanceof Promise) await judged;
    }
  }
}

function kindOfWrite({ kind, operation, context }: AdmissionRequest): KindOfWrite {
  return { kind, operation, subresource: context.subresource };
}

function pluginHandlesWrite(
  { operations, resources, subresources = [] }: AdmissionPlugin,
  { operation, kind, subresource }: KindOfWrite,
): boolean {
  return (
    operations.some((one) => one === operation) &&
    (resources === undefined || resources.includes(qualifiedResource(kind))) &&
    (subresource === undefined || subresources === "all" || subresources.includes(subresource))
  );
}
