/**
 * Forwards connections to on-demand services in this process, alongside a kernel proxy. The kernel
 * can neither hold a connection nor measure how long a service was idle. The kernel therefore sends
 * connections for these services to a port of this process (a gate). All other connections go
 * directly to the endpoints.
 */
import { ipFamilyOf } from "@sagong/api/meta";
import { errorText } from "@sagong/base";
import type { NodeNetwork, RuleChange, ServiceProxy } from "../service-proxy.ts";
import type { ServiceRule } from "../service-rule.ts";
import { Connections } from "../userspace/connections.ts";
import { EndpointPicker } from "../userspace/endpoint-choice.ts";
import type { ChosenEndpoints } from "../userspace/front.ts";
import { isLocalClient, isInRanges } from "../userspace/listen-places.ts";
import { openTcpFrontend, type TcpFrontend } from "../userspace/tcp-front.ts";
import type { UserspaceProxyDependencies } from "../userspace/userspace-proxy.ts";

interface Gate {
  rule: ServiceRule;
  readonly choice: EndpointPicker;
  readonly address: string;
  readonly front: TcpFrontend;
}

export class OnDemandProxy implements ServiceProxy {
  readonly name: string;
  readonly #kernel: ServiceProxy;
  readonly #dependencies: UserspaceProxyDependencies;
  readonly #connections: Connections;
  readonly #rules = new Map<string, ServiceRule>();
  readonly #gates = new Map<string, Gate>();
  #node: NodeNetwork = { addresses: [], podRanges: [] };

  constructor(kernel: ServiceProxy, dependencies: UserspaceProxyDependencies) {
    this.name = kernel.name;
    this.#kernel = kernel;
    this.#dependencies = dependencies;
    this.#connections = new Connections(dependencies.logger);
  }

  async apply({ set, removed, node }: RuleChange): Promise<ReadonlyMap<string, string>> {
    const isMoved = node.addresses.join() !== this.#node.addresses.join();
    this.#node = node;
    for (const key of removed) this.#rules.delete(key);
    for (const [key, rule] of set) {
      if (rule.isOnDemand && rule.protocol === "TCP") this.#rules.set(key, rule);
      else this.#rules.delete(key);
    }
    const own = isMoved ? this.#rules : new Map([...this.#rules].filter(([key]) => set.has(key)));
    const faults = new Map<string, string>();
    const rules = new Map(set);
    for (const [key, rule] of own) {
      try {
        rules.set(key, redirectToGate(rule, await this.#openGate(key, rule)));
      } catch (error) {
        faults.set(key, `Cannot hold connections for the first pod: ${errorText(error)}`);
      }
    }
    const refused = await this.#kernel.apply({ set: rules, removed, node });
    const unused = [...this.#gates].filter(([key]) => !this.#rules.has(key));
    for (const [key, { front }] of unused) {
      this.#gates.delete(key);
      await front.close();
    }
    return new Map([...faults, ...refused]);
  }

  async restore(): Promise<void> {
    await this.#kernel.restore?.();
  }

  async close(): Promise<void> {
    this.#connections.close();
    await Promise.all([...this.#gates.values()].map(({ front }) => front.close()));
    await this.#kernel.close();
  }

  /** Opens the gate of a rule. The gate keeps its port as long as the node keeps its address. */
  async #openGate(key: string, rule: ServiceRule): Promise<Gate> {
    const { family } = rule;
    const address = this.#node.addresses.find((one) => ipFamilyOf(one) === family);
    if (address === undefined) throw new Error(`the node has no ${family} address`);
    const known = this.#gates.get(key);
    if (known?.address === address) {
      known.rule = rule;
      return known;
    }
    const { clock } = this.#dependencies;
    const place = { protocol: "TCP", address, port: 0, family, kind: "cluster" } as const;
    const front = await openTcpFrontend(place, {
      clock,
      connections: this.#connections,
      served: (client) => this.#chooseEndpoints(key, client),
    });
    const gate = { rule, address, front, choice: new EndpointPicker(this.#dependencies) };
    this.#gates.set(key, gate);
    await known?.front.close();
    return gate;
  }

  #chooseEndpoints(key: string, client: string): ChosenEndpoints {
    const gate = this.#gates.get(key);
    if (!gate || !isClientAllowed(gate.rule, { client, node: this.#node }))
      return { endpoints: [], note: () => {} };
    const { rule, choice } = gate;
    const open = isLocalClient(client, this.#node) ? rule.endpoints : rule.external.endpoints;
    const { namespace, name } = rule.service;
    return {
      ...choice.choose(client, open, rule),
      enter: (socket) => this.#dependencies.traffic?.enter(`${namespace}/${name}`, socket),
    };
  }
}

/**
 * Whether a client may use a gate's port. Other machines can reach the port directly, so it must
 * not grant more access than the service's own addresses do.
 */
export function isClientAllowed(
  { nodePort, externalIps, loadBalancerIps, sourceRanges }: ServiceRule,
  { client, node }: { readonly client: string; readonly node: NodeNetwork },
): boolean {
  if (isLocalClient(client, node)) return true;
  const isPublic = nodePort !== undefined || externalIps.length + loadBalancerIps.length > 0;
  return isPublic && (sourceRanges.length === 0 || isInRanges(client, sourceRanges));
}

function redirectToGate(rule: ServiceRule, { address, front }: Gate): ServiceRule {
  const endpoints = [{ address, port: front.port, isLocal: true }];
  const external = { endpoints, near: endpoints, keepsSource: false };
  return { ...rule, endpoints, external, hasEndpoints: true };
}
