/**
 * Counts something per node and per topology domain (zone, rack, host). The counts of a topology
 * key are calculated when they are first needed, and then updated. A decision therefore does not
 * have to visit all nodes. Pure.
 */
import type { Labels } from "@sagong/api/selectors";
import { BoundedMap } from "@sagong/base";

/** Labels of all nodes. `version` changes whenever a label changes. */
export interface Topology {
  readonly version: number;
  /** Labels of a node. Undefined if the node does not exist. */
  labelsOf(nodeName: string): Labels;
}

export interface CountsByDomain {
  /** Count by label value. Domains with a count of 0 are missing. */
  readonly counts: ReadonlyMap<string, number>;
  readonly total: number;
}

/**
 * Maximum number of topology keys with cached counts. Exceeding the limit clears the whole cache.
 */
const MAX_KEYS = 16;

interface KeyCounts {
  readonly counts: Map<string, number>;
  total: number;
}

export class DomainCounter {
  readonly #topology: Topology;
  readonly #byNode = new Map<string, number>();
  readonly #byKey = new BoundedMap<string, KeyCounts>(MAX_KEYS);
  #version = 0;

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  /** Count by node name. Nodes with a count of 0 are missing. */
  get byNode(): ReadonlyMap<string, number> {
    return this.#byNode;
  }

  /** Counts by domain. Valid until the cluster changes. */
  countsBy(topologyKey: string): CountsByDomain {
    this.#refresh();
    const known = this.#byKey.get(topologyKey);
    if (known) return known;
    const counted: KeyCounts = { counts: new Map(), total: 0 };
    for (const [nodeName, count] of this.#byNode)
      addToDomain(counted, this.#topology.labelsOf(nodeName)?.[topologyKey], count);
    this.#byKey.set(topologyKey, counted);
    return counted;
  }

  /** Adds to a node's count. `count` can be negative. */
  add(nodeName: string, count: number): void {
    this.#refresh();
    addCount(this.#byNode, nodeName, count);
    if (this.#byKey.size === 0) return;
    const labels = this.#topology.labelsOf(nodeName);
    for (const [topologyKey, counted] of this.#byKey)
      addToDomain(counted, labels?.[topologyKey], count);
  }

  #refresh(): void {
    if (this.#version === this.#topology.version) return;
    this.#version = this.#topology.version;
    this.#byKey.clear();
  }
}

function addToDomain(counted: KeyCounts, domain: string | undefined, count: number): void {
  if (domain === undefined) return;
  addCount(counted.counts, domain, count);
  counted.total += count;
}

function addCount(counts: Map<string, number>, key: string, count: number): void {
  const sum = (counts.get(key) ?? 0) + count;
  if (sum === 0) counts.delete(key);
  else counts.set(key, sum);
}
