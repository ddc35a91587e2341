// @ts-check
/**
 * Decides which modules of the package share a file. By default, the bundler makes a chunk for each
 * set of entries that share modules, which gives hundreds of chunks. A process reads one file
 * faster than a hundred, but V8 also parses the code that the process never calls. Therefore two
 * chunks are merged if that lowers the total load time of all entries.
 */
import { posix } from "node:path";

/**
 * The time to find, read and link one more file, measured in characters that V8 could parse in that
 * time.
 */
const FILE_COST = 20_000;

/** Matches the commands that `sagong start` runs, all at the same time. */
const PROCESS =
  /\/commands\/(?:start|store|apiserver|controller-manager|scheduler|dns|ingress|proxy|node)\.ts$/;
const PROCESS_WEIGHT = 10;
/** Scripts call this command in loops, so it counts as much as a process. */
const KV = /\/kv-command\.ts$/;
/** People wait for these commands more often than for the others. */
const QUERY = /\/objects\/(?:get|why)\.ts$/;
const QUERY_WEIGHT = 10;
/** Every command loads these entries first, so their unused code costs most. */
const MAIN = /\/cli\/src\/(?:program|main)\.ts$/;
const MAIN_WEIGHT = 100;
/** A merge never gives an entry a part of this length that it does not use, whatever other entries gain. */
const UNUSED_LENGTH_MAX = 120_000;

/** The entries of `sagong store`, and the packages that they must not load. */
const STORE = /\/cli\/src\/(?:program|main|commands\/store)\.ts$/;
const ABOVE_STORE = /\/packages\/(?!(?:base|rpc|raft|kv|cli)\/)\w+\/src\//;

/** Matches a statement that imports names from another chunk. */
const IMPORT = /^(?:import|export) [^"\n]+ from "(\.[^"]+)";$/gm;

/**
 * @typedef {Pick<import("rolldown").OutputChunk, "fileName" | "code" | "moduleIds" | "facadeModuleId">} Chunk
 *
 * @typedef {object} Part Chunks that share a file.
 * @property {readonly Chunk[]} chunks
 * @property {number} length Characters of code.
 * @property {boolean} isAboveStore
 * @property {Set<Part>} imports
 * @property {Map<Chunk, number>} users Entries that load it, and their weights.
 *
 * @typedef {{ readonly one: Part, readonly other: Part, readonly gain: number }} Pair
 */

/**
 * Returns the chunks that belong in each file, for the bundler's second run. `chunks` is the result
 * of its first run. Entries keep their own files.
 * @param {readonly Chunk[]} chunks
 * @returns {readonly (readonly Chunk[])[]}
 */
export function mergeChunks(chunks) {
  const parts = new Set(partsOf(chunks));
  const open = [...parts].filter(isMergeable);
  /** @param {Part} one @param {readonly Part[]} others @returns {Pair[]} */
  const pairsOf = (one, others) =>
    others
      .map((other) => ({ one, other, gain: sharedWeight(one, other) * FILE_COST }))
      .filter(({ gain }) => gain > 0);

  const pairs = new PairHeap();
  for (const [index, one] of open.entries()) pairs.add(pairsOf(one, open.slice(index + 1)));
  for (let best = pairs.takeBest(); best; best = pairs.takeBest()) {
    const { one, other } = best;
    if (!parts.has(one) || !parts.has(other)) continue;
    // Most stored gains are overestimates. The best pair is merged only if recomputing its gain
    // gives the same value.
    const gain = wouldCreateCycle(one, other) ? 0 : gainOf(one, other);
    if (gain === best.gain) {
      const merged = merge(one, other, parts);
      const others = [...parts].filter((part) => part !== merged && isMergeable(part));
      pairs.add(pairsOf(merged, others));
    } else if (gain > 0) {
      pairs.add([{ one, other, gain }]);
    }
  }
  return [...parts].filter(isMergeable).map((part) => part.chunks);
}

/** A binary heap that finds the best pair quickly, because there are tens of thousands of pairs. */
class PairHeap {
  /**
   * No pair has a larger gain than its parent. The parent's index is half of the pair's index.
   * @type {Pair[]}
   */
  #pairs = [];

  /** @param {readonly Pair[]} added */
  add(added) {
    const pairs = this.#pairs;
    for (const pair of added) {
      let at = pairs.length;
      for (let parent; at > 0; at = parent) {
        parent = (at - 1) >> 1;
        if (pairs[parent].gain >= pair.gain) break;
        pairs[at] = pairs[parent];
      }
      pairs[at] = pair;
    }
  }

  takeBest() {
    const pairs = this.#pairs;
    const [best] = pairs;
    const last = pairs.pop();
    if (!last || last === best) return best;
    let at = 0;
    for (let child = 1; child < pairs.length; child = 2 * at + 1) {
      if (child + 1 < pairs.length && pairs[child + 1].gain > pairs[child].gain) child++;
      if (pairs[child].gain <= last.gain) break;
      pairs[at] = pairs[child];
      at = child;
    }
    pairs[at] = last;
    return best;
  }
}

/** @param {Part} part */
function isMergeable({ chunks: [first] }) {
  return first !== undefined && !isEntry(first);
}

/** @param {Chunk} chunk */
function isEntry({ facadeModuleId }) {
  return facadeModuleId !== null;
}

/** @param {Part} one @param {Part} other */
function sharedWeight(one, other) {
  const [few, many] = one.users.size < other.users.size ? [one, other] : [other, one];
  let sum = 0;
  few.users.forEach((weight, entry) => {
    if (many.users.has(entry)) sum += weight;
  });
  return sum;
}

/**
 * Time that all entries save together if the parts share a file.
 * @param {Part} one
 * @param {Part} other
 */
function gainOf(one, other) {
  return sharedWeight(one, other) * FILE_COST - costOf(one, other) - costOf(other, one);
}

/**
 * The time that the users of `part` lose if they also load `added` and its imports. `added` itself
 * costs no extra file.
 * @param {Part} part
 * @param {Part} added
 */
function costOf(part, added) {
  const users = [...part.users].filter(([entry]) => !added.users.has(entry));
  if (users.length === 0) return 0;
  let cost = 0;
  for (const { length, isAboveStore, users: present } of withImports(added)) {
    for (const [entry, weight] of users) {
      if (present.has(entry)) continue;
      if (length > UNUSED_LENGTH_MAX) return Infinity;
      if (isAboveStore && [STORE, KV].some((one) => one.test(entry.facadeModuleId ?? "")))
        return Infinity;
      cost += weight * (length + FILE_COST);
    }
  }
  for (const [, weight] of users) cost -= weight * FILE_COST;
  return cost;
}

/** @param {Part} part */
function withImports(part) {
  const found = new Set([part]);
  for (const { imports } of found) for (const imported of imports) found.add(imported);
  return found;
}

/**
 * Whether one of the parts imports the other through a third one. The merged part would import itself
 * then, and use constants that have no value yet.
 * @param {Part} one
 * @param {Part} other
 */
function wouldCreateCycle(one, other) {
  return importsIndirectly(one, other) || importsIndirectly(other, one);
}

/** @param {Part} from @param {Part} to */
function importsIndirectly(from, to) {
  const found = new Set(from.imports);
  found.delete(to);
  for (const { imports } of found) {
    if (imports.has(to)) return true;
    for (const imported of imports) found.add(imported);
  }
  return false;
}

/**
 * @param {Part} one
 * @param {Part} other
 * @param {Set<Part>} parts Gets the merged part in place of the two.
 * @returns {Part}
 */
function merge(one, other, parts) {
  const isOld = (/** @type {Part} */ part) => part === one || part === other;
  const merged = {
    chunks: [...one.chunks, ...other.chunks],
    length: one.length + other.length,
    isAboveStore: one.isAboveStore || other.isAboveStore,
    imports: new Set([...one.imports, ...other.imports].filter((part) => !isOld(part))),
    users: new Map([...one.users, ...other.users]),
  };
  parts.delete(one);
  parts.delete(other);
  for (const { imports } of parts) {
    if (!imports.has(one) && !imports.has(other)) continue;
    imports.delete(one);
    imports.delete(other);
    imports.add(merged);
  }
  parts.add(merged);
  for (const { users } of withImports(merged)) {
    for (const [entry, weight] of merged.users) users.set(entry, weight);
  }
  return merged;
}

/**
 * @param {readonly Chunk[]} chunks
 * @returns {readonly Part[]}
 */
function partsOf(chunks) {
  /** @type {Map<string, Part>} */
  const parts = new Map(
    chunks.map((chunk) => [
      chunk.fileName,
      {
        chunks: [chunk],
        length: chunk.code.length,
        isAboveStore: chunk.moduleIds.some((id) => ABOVE_STORE.test(id)),
        imports: new Set(),
        users: new Map(),
      },
    ]),
  );
  for (const { fileName, code } of chunks) {
    for (const [, path = ""] of code.matchAll(IMPORT)) {
      const imported = parts.get(posix.join(posix.dirname(fileName), path));
      if (imported) parts.get(fileName)?.imports.add(imported);
    }
  }
  for (const part of parts.values()) {
    const [chunk] = part.chunks;
    if (!chunk || !isEntry(chunk)) continue;
    const weight = weightOf(chunk.facadeModuleId ?? "");
    for (const { users } of withImports(part)) users.set(chunk, weight);
    const foreign = [...withImports(part)].find(({ isAboveStore }) => isAboveStore);
    if (foreign && STORE.test(chunk.facadeModuleId ?? ""))
      throw new Error(`sagong store must not load ${foreign.chunks[0]?.moduleIds.join(", ")}`);
  }
  return [...parts.values()];
}

/** @param {string} entry @returns {number} */
function weightOf(entry) {
  if (MAIN.test(entry)) return MAIN_WEIGHT;
  if (QUERY.test(entry)) return QUERY_WEIGHT;
  return PROCESS.test(entry) || KV.test(entry) ? PROCESS_WEIGHT : 1;
}
