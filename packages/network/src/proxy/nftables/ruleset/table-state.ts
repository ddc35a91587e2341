/**
 * Content of the table for one address family, and the scripts that change it. Pure.
 *
 * T1 A front belongs to the first rule that claimed it. When that rule releases it, the next one gets it.
 * T2 A chain or hairpin entry exists as long as a front needs it. An unused chain is emptied with the
 *    change and deleted later: kernels before 6.2 still hold it for a moment after its last reference
 *    is gone.
 * T3 The state changes when the script is built. If the script fails, start with a new state.
 */
import type { IpFamily } from "@sagong/api/meta";
import type { NodeNetwork } from "../../service-proxy.ts";
import { type Endpoint, endpointKey, type ServiceRule } from "../../service-rule.ts";
import { formatAddress, DIALECTS } from "./dialect.ts";
import { type Chain, Script } from "./script.ts";
import { type Frontend, type FrontendOptions, frontendsOf } from "./service-fronts.ts";
import { widestRanges } from "./widest-ranges.ts";

export interface TableStateOptions extends FrontendOptions {
  readonly name: string;
  readonly family: IpFamily;
}

export interface TableChange {
  readonly set: ReadonlyMap<string, ServiceRule>;
  readonly removed: readonly string[];
}

export class TableState {
  readonly #options: TableStateOptions;
  readonly #table: string;
  readonly #rules = new Map<string, ServiceRule>();
  /** Keys of the rules that claim a front, by front ID. The owner comes first. */
  readonly #claims = new Map<string, readonly string[]>();
  readonly #chains = new Map<string, { users: number; now: Chain }>();
  /** Number of fronts that need each hairpin entry. */
  readonly #hairpins = new Map<string, number>();
  readonly #unusedChains = new Set<string>();
  readonly #unusedSets = new Set<string>();
  #node = "";

  constructor(options: TableStateOptions) {
    this.#options = options;
    this.#table = `${DIALECTS[options.family].ip} ${options.name}`;
  }

  /**
   * Applies a change to the state. Returns the script and the rules that did not get all their
   * fronts. Each such rule comes with the owner of the missing front.
   */
  applyChange({ set, removed }: TableChange): {
    readonly script: string;
    readonly refused: ReadonlyMap<string, string>;
  } {
    const next = new Map<string, ServiceRule>();
    for (const [key, rule] of set) next.set(key, keepEndpointIndexes(rule, this.#rules.get(key)));
    const before = this.#createFrontendReader();
    const touched = new Set<string>();
    const fresh = new Map<string, readonly Frontend[]>();
    for (const key of [...removed, ...next.keys()]) {
      for (const { id } of before(key)) touched.add(id);
      const rule = next.get(key);
      const fronts = rule ? frontendsOf(rule, this.#options) : [];
      fresh.set(key, fronts);
      for (const { id } of fronts) touched.add(id);
    }
    const was = new Map([...touched].map((id) => [id, this.#frontendOfOwner(id, before)]));
    for (const [key, fronts] of fresh) {
      for (const { id } of before(key)) this.#release(id, key, fronts);
      for (const { id } of fronts) this.#claim(id, key);
      const rule = next.get(key);
      if (rule) this.#rules.set(key, rule);
      else this.#rules.delete(key);
    }
    const after = this.#createFrontendReader(fresh);
    const script = new Script(this.#table);
    for (const id of touched)
      this.#replaceFrontend(script, was.get(id), this.#frontendOfOwner(id, after));
    const refused = new Map<string, string>();
    for (const [key, fronts] of fresh) {
      for (const { id } of fronts) {
        const owner = this.#claims.get(id)?.[0];
        if (owner !== undefined && owner !== key) refused.set(key, `${id} is taken by ${owner}`);
      }
    }
    return { script: script.text(), refused };
  }

  /**
   * Updates the addresses of the node and its pods. Returns an empty script if nothing has changed.
   */
  updateNodeAddresses({ addresses, podRanges }: NodeNetwork): string {
    const { family } = this.#options;
    const isOurs = (text: string): boolean => text.includes(":") === (family === "IPv6");
    const sets = {
      node_addresses: addresses.filter(isOurs).map(formatAddress),
      pods: widestRanges(podRanges, family),
    };
    const node = JSON.stringify(sets);
    if (node === this.#node) return "";
    this.#node = node;
    return Object.entries(sets)
      .map(([name, words]) => {
        const flush = `flush set ${this.#table} ${name}\n`;
        if (words.length === 0) return flush;
        return `${flush}add element ${this.#table} ${name} { ${words.join(", ")} }\n`;
      })
      .join("");
  }

  /** Names of the sets in which the kernel stores clients. */
  affinitySetNames(): ReadonlySet<string> {
    const names = new Set<string>();
    for (const { now } of this.#chains.values()) for (const { name } of now.sets) names.add(name);
    return names;
  }

  /**
   * Script that deletes unused chains and sets. Run it some time after the change. Empty if there
   * is nothing to delete.
   */
  planCleanup(): { readonly script: string; readonly done: () => void } {
    const [chains, sets] = [[...this.#unusedChains], [...this.#unusedSets]];
    return {
      script: [
        ...chains.map((name) => `delete chain ${this.#table} ${name}\n`),
        ...sets.map((name) => `delete set ${this.#table} ${name}\n`),
      ].join(""),
      done: () => {
        for (const name of chains) this.#unusedChains.delete(name);
        for (const name of sets) this.#unusedSets.delete(name);
      },
    };
  }

  /**
   * Returns a function that reads the fronts of a rule. The fronts of each rule are only built
   * once.
   */
  #createFrontendReader(known: ReadonlyMap<string, readonly Frontend[]> = new Map()) {
    const made = new Map(known);
    return (key: string): readonly Frontend[] => {
      return made.getOrInsertComputed(key, () => {
        const rule = this.#rules.get(key);
        return rule ? frontendsOf(rule, this.#options) : [];
      });
    };
  }

  #frontendOfOwner(
    id: string,
    frontsBy: (key: string) => readonly Frontend[],
  ): Frontend | undefined {
    const owner = this.#claims.get(id)?.[0];
    return owner === undefined ? undefined : frontsBy(owner).find((front) => front.id === id);
  }

  #claim(id: string, key: string): void {
    const claims = this.#claims.get(id) ?? [];
    if (!claims.includes(key)) this.#claims.set(id, [...claims, key]);
  }

  #release(id: string, key: string, fronts: readonly Frontend[]): void {
    if (fronts.some((front) => front.id === id)) return;
    const others = (this.#claims.get(id) ?? []).filter((other) => other !== key);
    if (others.length > 0) this.#claims.set(id, others);
    else this.#claims.delete(id);
  }

  #replaceFrontend(script: Script, was: Frontend | undefined, is: Frontend | undefined): void {
    for (const chain of is?.chains ?? []) this.#useChain(script, chain);
    for (const chain of was?.chains ?? []) this.#dropChain(script, chain.name);
    for (const pair of is?.hairpins ?? []) {
      const users = this.#hairpins.get(pair) ?? 0;
      this.#hairpins.set(pair, users + 1);
      if (users === 0) script.addElement("hairpins", pair, "");
    }
    for (const pair of was?.hairpins ?? []) {
      const users = this.#hairpins.get(pair) ?? 0;
      if (users > 1) this.#hairpins.set(pair, users - 1);
      else if (this.#hairpins.delete(pair)) script.removeElement("hairpins", pair);
    }
    for (const [set, elements] of was?.elements ?? []) {
      const now = is?.elements.get(set);
      for (const [key, value] of elements) {
        if (now?.get(key) !== value) script.removeElement(set, key);
      }
    }
    for (const [set, elements] of is?.elements ?? []) {
      const before = was?.elements.get(set);
      for (const [key, value] of elements) {
        if (before?.get(key) !== value) script.addElement(set, key, value);
      }
    }
  }

  #useChain(script: Script, chain: Chain): void {
    const known = this.#chains.get(chain.name);
    if (!known) this.#chains.set(chain.name, { users: 1, now: chain });
    else {
      known.users++;
      if (known.now.rules.join("\n") === chain.rules.join("\n")) return;
      for (const { name } of known.now.sets) this.#unusedSets.add(name);
      known.now = chain;
    }
    this.#unusedChains.delete(chain.name);
    for (const { name } of chain.sets) this.#unusedSets.delete(name);
    script.writeChain(chain);
  }

  #dropChain(script: Script, name: string): void {
    const known = this.#chains.get(name);
    if (!known || --known.users > 0) return;
    this.#chains.delete(name);
    script.emptyChain(name);
    this.#unusedChains.add(name);
    for (const set of known.now.sets) this.#unusedSets.add(set.name);
  }
}

/**
 * Assigns indexes to endpoints so that a change affects few table entries. Existing endpoints keep
 * their index. New endpoints get the free indexes, and the last endpoints move into any gaps that
 * are left.
 */
function keepEndpointIndexes(rule: ServiceRule, before: ServiceRule | undefined): ServiceRule {
  if (!before) return rule;
  const { external } = rule;
  return {
    ...rule,
    endpoints: keepEndpointOrder(rule.endpoints, before.endpoints),
    external: {
      ...external,
      endpoints: keepEndpointOrder(external.endpoints, before.external.endpoints),
      near: keepEndpointOrder(external.near, before.external.near),
    },
  };
}

function keepEndpointOrder(
  now: readonly Endpoint[],
  before: readonly Endpoint[],
): readonly Endpoint[] {
  const waiting = new Map(now.map((endpoint) => [endpointKey(endpoint), endpoint]));
  const places = before.slice(0, now.length).map((endpoint) => {
    const key = endpointKey(endpoint);
    const same = waiting.get(key);
    waiting.delete(key);
    return same;
  });
  const others = [...waiting.values()];
  return Array.from({ length: now.length }, (_, i) => places[i] ?? others.shift()).filter(
    (endpoint) => endpoint !== undefined,
  );
}
