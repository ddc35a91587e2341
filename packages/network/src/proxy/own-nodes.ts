/**
 * The nodes that a proxy serves. All nodes on one machine share its network, so all their pods are
 * local.
 */
import { NODES } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import type { ControllerContext } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import type { ProxyNode } from "./plan/plan-service.ts";
import type { NodeNetwork } from "./service-proxy.ts";

const ZONE = "topology.kubernetes.io/zone";

export class LocalNodes {
  readonly #names: readonly string[];
  readonly #nodes: Informer<Node>;

  /** The first entry in `names` is the proxy's main node. */
  constructor(context: ControllerContext, names: readonly string[]) {
    this.#names = names;
    const [first] = names;
    // With a single node there is no need to receive the heartbeats of all others.
    const selection = names.length > 1 ? {} : { fieldSelector: `metadata.name=${first}` };
    this.#nodes = context.informer(NODES, selection);
  }

  /** The main node. Undefined if it does not exist in the API. */
  get first(): Node | undefined {
    return this.#nodes.get(this.#names[0] ?? "");
  }

  /** Calls `listener` when the zones or addresses of the nodes have changed. */
  onTopologyChange(listener: () => void): void {
    let known = "";
    this.#nodes.onChange(() => {
      const now = JSON.stringify([this.proxyNode(), this.network()]);
      if (now === known) return;
      known = now;
      listener();
    });
  }

  proxyNode(): ProxyNode {
    const zones = this.#all().flatMap(({ metadata }) => metadata.labels?.[ZONE] ?? []);
    const { addresses } = this.network();
    return { nodes: this.#names, zones: [...new Set(zones)], addresses };
  }

  network(): NodeNetwork {
    return {
      addresses: this.addresses("InternalIP", "ExternalIP"),
      podRanges: this.#all().flatMap(({ spec }) => spec?.podCIDRs ?? []),
    };
  }

  addresses(...types: readonly string[]): readonly string[] {
    const all = this.#all().flatMap(({ status }) => status?.addresses ?? []);
    return [
      ...new Set(all.filter(({ type }) => types.includes(type)).map(({ address }) => address)),
    ];
  }

  #all(): readonly Node[] {
    return this.#names.flatMap((name) => this.#nodes.get(name) ?? []);
  }
}
