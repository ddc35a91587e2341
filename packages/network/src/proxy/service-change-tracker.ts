/** Remembers the planned rules of each service, so that a proxy only gets the differences. Pure. */
import { equalTrees } from "@sagong/api/codec";
import { ruleKey, type ServiceRule } from "./service-rule.js";

export class ServiceChangeTracker {
  /** Rules by the `namespace/name` of the service, and then by `ruleKey`. */
  readonly #services = new Map<string, ReadonlyMap<string, ServiceRule>>();
  #set = new Map<string, ServiceRule>();
  #removed = new Set<string>();

  /** Replaces the rules of a service. An empty list removes them. */
  write(service: string, rules: readonly ServiceRule[]): void {
    const before = this.#services.get(service);
    const now = new Map(rules.map((rule) => [ruleKey(rule), rule]));
    for (const [key, rule] of now) {
      const old = before?.get(key);
      if (old && equalTrees(old, rule)) continue;
      this.#set.set(key, rule);
      this.#removed.delete(key);
    }
    for (const key of before?.keys() ?? []) {
      if (now.has(key)) continue;
      this.#set.delete(key);
      this.#removed.add(key);
    }
    if (now.size > 0) this.#services.set(service, now);
    else this.#services.delete(service);
  }

  /** The changes since the last call. */
  take(): { readonly set: ReadonlyMap<string, ServiceRule>; readonly removed: readonly string[] } {
    const taken = { set: this.#set, removed: [...this.#removed] };
    this.#set = new Map();
    this.#removed = new Set();
    return taken;
  }
}
