/**
 * Tracks the content of the kernel's table, and writes the transactions that update it. New and
 * deleted pods only change set elements. Chains only change with policies.
 *
 * I1 After each accepted transaction, the table has the state that results from `emptyTableCommands` and all
 *    changes.
 * I2 Within a transaction nothing is used before it exists, or deleted while it is still used.
 */
import { ipFamilyOf } from "@sagong/api/meta";
import { pushAll } from "@sagong/base";
import type { PodPolicies } from "../plan/pod-policies.ts";
import type { TrafficChange } from "../plan/traffic-plan.ts";
import { type Direction, DIRECTIONS, type PolicyRules } from "../plan/traffic-rules.ts";
import { ruleTexts } from "./rule-text.ts";
import {
  emptyTableCommands,
  isolationChain,
  isolationMap,
  type LookupSet,
  namedPortSetKey,
  policyChain,
  selectionSetKey,
  hairpinSetName,
  setsOf,
} from "./table-layout.ts";

interface Element {
  readonly set: string;
  readonly key: string;
  /** The policies in the chain that this element jumps to. Only set for map elements. */
  readonly isolation?: Isolation;
}

interface Isolation {
  /** Unique ID. Cheaper to calculate than the chain's name. */
  readonly id: string;
  readonly direction: Direction;
  readonly policies: readonly string[];
}

export class PolicyTable {
  readonly #table: string;
  #exists = false;
  readonly #policies = new Map<string, PolicyRules>();
  /** Sets by purpose. */
  #sets: ReadonlyMap<string, LookupSet> = new Map();
  /** Elements by address, and then by their unique key. */
  readonly #elements = new Map<string, ReadonlyMap<string, Element>>();
  /** Number of elements that lead to a chain, by `Isolation.id`. */
  readonly #chainUsers = new Map<string, number>();

  constructor(table: string) {
    this.#table = table;
  }

  /** Starts again with an empty table. The next transaction must contain everything. */
  reset(): void {
    this.#exists = false;
    this.#policies.clear();
    this.#sets = new Map();
    this.#elements.clear();
    this.#chainUsers.clear();
  }

  /** The transaction for a change. Empty if nothing has to be done. */
  transaction({ policies, standings }: TrafficChange): string {
    const lines = this.#exists ? [] : [...emptyTableCommands(this.#table)];
    this.#exists = true;
    const setsBefore = this.#sets;
    const chains = this.#changePolicies(policies);
    for (const [purpose, { name, type }] of this.#sets)
      if (!setsBefore.has(purpose)) lines.push(this.#line("add set", `${name} { type ${type}; }`));
    pushAll(lines, [...chains.written, ...this.#changeElements(standings), ...chains.removed]);
    for (const [purpose, { name }] of setsBefore)
      if (!this.#sets.has(purpose)) lines.push(this.#line("delete set", name));
    return lines.join("\n");
  }

  #line(command: string, rest: string): string {
    const [verb, kind] = command.split(" ");
    return `${verb} ${kind} inet ${this.#table} ${rest}`;
  }

  #changePolicies(changed: TrafficChange["policies"]): {
    readonly written: readonly string[];
    readonly removed: readonly string[];
  } {
    const [written, removed]: [string[], string[]] = [[], []];
    for (const [policy, now] of changed) {
      const before = this.#policies.get(policy);
      if (now) this.#policies.set(policy, now);
      else this.#policies.delete(policy);
      for (const direction of DIRECTIONS) {
        const chain = policyChain(direction, policy);
        const rules = now?.[direction];
        if (rules) written.push(...this.#chainCommands(chain, uniqueRuleTexts(rules, direction)));
        else if (before?.[direction]) removed.push(this.#line("delete chain", chain));
      }
    }
    if (changed.size > 0) {
      const sets = [...this.#policies.values()].flatMap(setsOf);
      this.#sets = new Map(sets.map((set) => [set.purpose, set]));
    }
    return { written, removed };
  }

  /** Commands that create or replace a chain. */
  #chainCommands(chain: string, rules: readonly string[]): readonly string[] {
    return [
      this.#line("add chain", chain),
      this.#line("flush chain", chain),
      ...rules.map((rule) => this.#line("add rule", `${chain} ${rule}`)),
    ];
  }

  #changeElements(standings: TrafficChange["standings"]): readonly string[] {
    const [added, removed]: [Element[], Element[]] = [[], []];
    for (const [address, standing] of standings) {
      const before = this.#elements.get(address) ?? new Map<string, Element>();
      const now = new Map(
        (standing ? this.#elementsOf(address, standing) : []).map((each) => [
          `${each.set} ${each.key} ${each.isolation?.id}`,
          each,
        ]),
      );
      for (const [text, element] of before) if (!now.has(text)) removed.push(element);
      for (const [text, element] of now) if (!before.has(text)) added.push(element);
      if (now.size > 0) this.#elements.set(address, now);
      else this.#elements.delete(address);
    }
    const [fresh, idle] = this.#countChainUsers(added, removed);
    return [
      ...fresh.flatMap(({ direction, policies }) =>
        this.#chainCommands(isolationChain(direction, policies), [
          ...policies.map((policy) => `jump ${policyChain(direction, policy)}`),
          "counter drop",
        ]),
      ),
      ...this.#elementLines("delete element", removed, ({ key }) => key),
      ...this.#elementLines("add element", added, elementText),
      ...idle.map(({ direction, policies }) =>
        this.#line("delete chain", isolationChain(direction, policies)),
      ),
    ];
  }

  /**
   * Updates the reference counts of chains. Returns the chains that became used and those that
   * became unused.
   */
  #countChainUsers(
    added: readonly Element[],
    removed: readonly Element[],
  ): readonly [readonly Isolation[], readonly Isolation[]] {
    const [fresh, idle]: [Isolation[], Isolation[]] = [[], []];
    for (const { isolation } of added) {
      if (!isolation) continue;
      const count = this.#chainUsers.get(isolation.id) ?? 0;
      if (count === 0) fresh.push(isolation);
      this.#chainUsers.set(isolation.id, count + 1);
    }
    for (const { isolation } of removed) {
      if (!isolation) continue;
      const count = (this.#chainUsers.get(isolation.id) ?? 0) - 1;
      this.#chainUsers.set(isolation.id, count);
      if (count > 0) continue;
      this.#chainUsers.delete(isolation.id);
      idle.push(isolation);
    }
    return [fresh, idle];
  }

  #elementLines(
    command: string,
    elements: readonly Element[],
    textOf: (element: Element) => string,
  ): readonly string[] {
    return [...Map.groupBy(elements, ({ set }) => set)].map(([set, own]) =>
      this.#line(command, `${set} { ${own.map(textOf).join(", ")} }`),
    );
  }

  #elementsOf(address: string, standing: PodPolicies): readonly Element[] {
    const family = ipFamilyOf(address);
    if (family === undefined) return [];
    const isolation = DIRECTIONS.flatMap((direction): Element[] => {
      const policies = standing[direction];
      if (!policies) return [];
      const id = `${direction} ${policies.join(" ")}`;
      return [
        {
          set: isolationMap(direction, family),
          key: address,
          isolation: { id, direction, policies },
        },
      ];
    });
    const lookup = (purpose: string, key: string): Element[] => {
      const set = this.#sets.get(purpose);
      return set ? [{ set: set.name, key }] : [];
    };
    const lookups = [
      ...standing.selections.flatMap((key) => lookup(selectionSetKey(key, family), address)),
      ...standing.namedPorts.flatMap(({ name, protocol, port }) =>
        lookup(namedPortSetKey(name, family), `${address} . ${protocol.toLowerCase()} . ${port}`),
      ),
    ];
    const self = { set: hairpinSetName(family), key: `${address} . ${address}` };
    return [...isolation, ...(isolation.length > 0 ? [self] : []), ...lookups];
  }
}

function uniqueRuleTexts(
  rules: PolicyRules[Direction] & {},
  direction: Direction,
): readonly string[] {
  return [...new Set(rules.flatMap((rule) => ruleTexts(rule, direction)))];
}

function elementText({ key, isolation }: Element): string {
  return isolation
    ? `${key} : goto ${isolationChain(isolation.direction, isolation.policies)}`
    : key;
}
