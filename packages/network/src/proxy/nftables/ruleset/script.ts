/**
 * Builds the nftables script for one change of a table. Puts the commands into the required order.
 */
import { addToGroup } from "@sagong/base";

/** An nftables chain for fronts. Fronts that need the same chain share it. */
export interface Chain {
  readonly name: string;
  readonly rules: readonly string[];
  /** Sets that the chain's rules update. */
  readonly sets: readonly { readonly name: string; readonly type: string }[];
}

export class Script {
  readonly #table: string;
  readonly #sets: string[] = [];
  readonly #chains: string[] = [];
  readonly #rules: string[] = [];
  readonly #removed = new Map<string, string[]>();
  readonly #added = new Map<string, string[]>();
  readonly #emptied = new Set<string>();

  constructor(table: string) {
    this.#table = table;
  }

  /** Adds or replaces a chain. */
  writeChain({ name, rules, sets }: Chain): void {
    this.#emptied.delete(name);
    for (const set of sets) this.#sets.push(`add set ${this.#table} ${set.name} ${set.type}\n`);
    this.#chains.push(`add chain ${this.#table} ${name}\n`);
    this.#rules.push(`flush chain ${this.#table} ${name}\n`);
    for (const rule of rules) this.#rules.push(`add rule ${this.#table} ${name} ${rule}\n`);
  }

  emptyChain(name: string): void {
    this.#emptied.add(name);
  }

  /** `value` is empty for sets. */
  addElement(set: string, key: string, value: string): void {
    addToGroup(this.#added, set, value === "" ? key : `${key} : ${value}`);
  }

  removeElement(set: string, key: string): void {
    addToGroup(this.#removed, set, key);
  }

  /** The script. Empty if nothing changes. */
  text(): string {
    const parts = [...this.#sets, ...this.#chains, ...this.#rules];
    for (const [set, keys] of this.#removed) {
      parts.push(`delete element ${this.#table} ${set} { ${keys.join(", ")} }\n`);
    }
    for (const [set, elements] of this.#added) {
      parts.push(`add element ${this.#table} ${set} { ${elements.join(", ")} }\n`);
    }
    for (const name of this.#emptied) parts.push(`flush chain ${this.#table} ${name}\n`);
    return parts.join("");
  }
}
