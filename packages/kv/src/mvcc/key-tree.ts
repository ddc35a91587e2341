/**
 * All keys in order, in a B+ tree whose leaves contain the histories themselves. Each node holds
 * the number of existing keys below it. So the keys of a range can be counted without visiting each
 * of them.
 *
 * T1 the keys of a leaf and of a node's children are in ascending order. `firsts[i]` is at most the
 *    first key below child i, and greater than all keys below child i - 1.
 * T2 `live` of a node is the number of histories below it that are not deleted.
 */
import type { KeyHistory } from "./key-history.js";

/**
 * Maximum entries per node. A smaller value would make the tree deeper. A larger value would move
 * more entries on each insert.
 */
const ENTRIES_MAX = 64;
/** Entries of a node that is created from sorted keys. This leaves space for later keys. */
const ENTRIES_FILLED = 56;
/** A node with fewer entries is merged with its neighbour if there is enough space. */
const ENTRIES_MIN = 16;

interface Leaf {
  readonly isLeaf: true;
  items: KeyHistory[];
  live: number;
}

interface InnerNode {
  readonly isLeaf: false;
  nodes: Node[];
  firsts: string[];
  live: number;
}

type Node = Leaf | InnerNode;

export class KeyTree {
  #root: Node = { isLeaf: true, items: [], live: 0 };
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Number of existing keys. */
  get live(): number {
    return this.#root.live;
  }

  /** Replaces the whole tree by `sorted`, which must be in the order of the keys. */
  fill(sorted: readonly KeyHistory[]): void {
    this.#size = sorted.length;
    let nodes: Node[] = [];
    for (let i = 0; i < sorted.length; i += ENTRIES_FILLED) {
      const items = sorted.slice(i, i + ENTRIES_FILLED);
      nodes.push({ isLeaf: true, items, live: countLiveKeys(items) });
    }
    while (nodes.length > 1) {
      const parents: Node[] = [];
      for (let i = 0; i < nodes.length; i += ENTRIES_FILLED) {
        parents.push(createInnerNode(nodes.slice(i, i + ENTRIES_FILLED)));
      }
      nodes = parents;
    }
    this.#root = nodes[0] ?? { isLeaf: true, items: [], live: 0 };
  }

  /** Adds a key that is not in the tree yet. */
  add(history: KeyHistory): void {
    this.#size++;
    const sibling = insert(this.#root, history);
    if (sibling) this.#root = createInnerNode([this.#root, sibling]);
  }

  /** Removes a key that is in the tree. */
  remove(history: KeyHistory): void {
    this.#size--;
    remove(this.#root, history);
    while (!this.#root.isLeaf && this.#root.nodes.length === 1) {
      this.#root = this.#root.nodes[0] as Node; // There is exactly one child.
    }
  }

  /** Updates the counters after a key was created (1) or deleted (-1). */
  adjustLiveCount(key: string, change: number): void {
    let node = this.#root;
    for (;;) {
      node.live += change;
      if (node.isLeaf) return;
      node = node.nodes[childIndexFor(node, key)] as Node; // The index is in range.
    }
  }

  /** Returns the number of existing keys below `end`, or of all keys if it is undefined. */
  countLiveBefore(end: string | undefined): number {
    if (end === undefined) return this.#root.live;
    let count = 0;
    let node = this.#root;
    while (!node.isLeaf) {
      const at = childIndexFor(node, end);
      for (let i = 0; i < at; i++) count += (node.nodes[i] as Node).live; // The index is in range.
      node = node.nodes[at] as Node; // The index is in range.
    }
    const at = lowerBound(node.items, end);
    for (let i = 0; i < at; i++) if (!(node.items[i] as KeyHistory).isDeleted) count++; // The index is in range.
    return count;
  }

  /** Visits the keys in order, beginning at `start`. `visit` returns true to stop. It must not add or remove keys. */
  forEachFrom(start: string, visit: (history: KeyHistory) => boolean): void {
    walk(this.#root, start, visit);
  }
}

function walk(node: Node, start: string, visit: (history: KeyHistory) => boolean): boolean {
  if (node.isLeaf) {
    for (let i = lowerBound(node.items, start); i < node.items.length; i++) {
      if (visit(node.items[i] as KeyHistory)) return true; // The index is in range.
    }
    return false;
  }
  for (let i = childIndexFor(node, start); i < node.nodes.length; i++) {
    if (walk(node.nodes[i] as Node, start, visit)) return true; // The index is in range.
  }
  return false;
}

/** Adds a history. If the node was split, returns its new right neighbour. */
function insert(node: Node, history: KeyHistory): Node | undefined {
  if (!history.isDeleted) node.live++;
  if (node.isLeaf) {
    const at = lowerBound(node.items, history.key);
    node.items.splice(at, 0, history);
    return node.items.length > ENTRIES_MAX ? splitLeaf(node, at) : undefined;
  }
  const at = childIndexFor(node, history.key);
  const sibling = insert(node.nodes[at] as Node, history); // The index is in range.
  if (sibling === undefined) return undefined;
  node.nodes.splice(at + 1, 0, sibling);
  node.firsts.splice(at + 1, 0, firstKey(sibling));
  return node.nodes.length > ENTRIES_MAX ? splitInner(node) : undefined;
}

/**
 * Splits a leaf in half. If the last key was just added, keys probably arrive in order, so the left
 * leaf remains nearly full.
 */
function splitLeaf(node: Leaf, inserted: number): Leaf {
  const at = inserted === node.items.length - 1 ? ENTRIES_FILLED : node.items.length >> 1;
  const items = node.items.slice(at);
  node.items = node.items.slice(0, at);
  const live = countLiveKeys(items);
  node.live -= live;
  return { isLeaf: true, items, live };
}

function splitInner(node: InnerNode): InnerNode {
  const at = node.nodes.length >> 1;
  const sibling = createInnerNode(node.nodes.slice(at), node.firsts.slice(at));
  node.nodes = node.nodes.slice(0, at);
  node.firsts = node.firsts.slice(0, at);
  node.live -= sibling.live;
  return sibling;
}

function remove(node: Node, history: KeyHistory): void {
  if (!history.isDeleted) node.live--;
  if (node.isLeaf) {
    node.items.splice(lowerBound(node.items, history.key), 1);
    return;
  }
  const at = childIndexFor(node, history.key);
  const child = node.nodes[at] as Node; // The index is in range.
  remove(child, history);
  if (entryCountOf(child) >= ENTRIES_MIN) return;
  const left = at > 0 ? at - 1 : at;
  joinWithNext(node, left);
}

/** Merges a child with its right neighbour if both fit into one node with room to spare. */
function joinWithNext(node: InnerNode, at: number): void {
  const [left, right] = [node.nodes[at], node.nodes[at + 1]];
  if (left === undefined || right === undefined) return;
  if (entryCountOf(left) + entryCountOf(right) > ENTRIES_FILLED) return;
  if (left.isLeaf && right.isLeaf) left.items = [...left.items, ...right.items];
  else if (!left.isLeaf && !right.isLeaf) {
    left.nodes = [...left.nodes, ...right.nodes];
    left.firsts = [...left.firsts, ...right.firsts];
  }
  left.live += right.live;
  node.nodes.splice(at + 1, 1);
  node.firsts.splice(at + 1, 1);
}

function entryCountOf(node: Node): number {
  return node.isLeaf ? node.items.length : node.nodes.length;
}

function createInnerNode(nodes: Node[], firsts: string[] = nodes.map(firstKey)): InnerNode {
  let live = 0;
  for (const node of nodes) live += node.live;
  return { isLeaf: false, nodes, firsts, live };
}

function firstKey(node: Node): string {
  return (node.isLeaf ? node.items[0]?.key : node.firsts[0]) ?? "";
}

function countLiveKeys(items: readonly KeyHistory[]): number {
  let live = 0;
  for (const history of items) if (!history.isDeleted) live++;
  return live;
}

/** Returns the position of the first history whose key is not less than `key`. */
function lowerBound(items: readonly KeyHistory[], key: string): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((items[middle] as KeyHistory).key < key) low = middle + 1; // The index is in range.
    else high = middle;
  }
  return low;
}

/** Returns the index of the child that contains `key` or would contain it. */
function childIndexFor({ firsts }: InnerNode, key: string): number {
  let [low, high] = [1, firsts.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((firsts[middle] as string) <= key) low = middle + 1; // The index is in range.
    else high = middle;
  }
  return low - 1;
}
