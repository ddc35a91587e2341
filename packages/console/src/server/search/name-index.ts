/**
 * The names of all objects, for the search. An API server cannot search for a part of a name, so
 * the index lists the metadata in pages and keeps only names. It is dropped when nobody searches.
 */
import { isApiError, qualifiedResource } from "@sagong/api";
import { errorText, type Timer } from "@sagong/base";
import type { ObjectSession, ServerResource } from "@sagong/client/objects";
import type { SearchQuery, SearchResult } from "../../protocol/search.ts";
import { findNames, type ObjectName, type TypeNames } from "../../search/find-names.ts";
import { typeRank } from "../../search/type-groups.ts";
import { listNames } from "./list-names.ts";

interface IndexedType extends TypeNames {
  readonly resource: ServerResource;
  names: readonly ObjectName[];
  /** Reason why names are missing. */
  gap: string | undefined;
  /** Until this monotonic time, the names are not read again. */
  freshUntilMs: number;
}

/** Limit for all types together. The names then take about 20 MB. */
export const MAX_NAMES = 200_000;
const PARALLEL_LISTS = 4;
const KEEP_MS = 300_000;
/** Names stay fresh for this multiple of the time that reading took, so large lists are read rarely. */
const FRESH_FACTOR = 20;
/** Objects that nobody looks for by name, because they only accompany another object. */
const UNSEARCHED =
  /^(?:events|endpoints|endpointslices|leases|controllerrevisions|componentstatuses|ipaddresses)(?:\.(?:apps|\w+\.k8s\.io))?$|\.metrics\.k8s\.io$/;

export class NameIndex {
  #types = new Map<string, IndexedType>();
  /** Defined while names are being read. */
  #reading: AbortController | undefined;
  #dropTimer: Timer | undefined;

  /** Answers at once from the known names. An empty text begins to read the outdated ones again. */
  search({ text, types }: SearchQuery, session: ObjectSession): SearchResult {
    this.#dropTimer?.cancel();
    this.#dropTimer = session.clock.schedule(KEEP_MS, () => this.close());
    if (!this.#reading && (text === "" || this.#types.size === 0)) void this.#readAll(session);
    const searched = [...this.#types.values()].filter(({ type }) => types?.includes(type) ?? true);
    return {
      objects: findNames(searched, text),
      isLoading: this.#reading !== undefined,
      gaps: searched.flatMap(({ type, gap }) => (gap === undefined ? [] : `${type}: ${gap}`)),
    };
  }

  close(): void {
    this.#dropTimer?.cancel();
    this.#reading?.abort();
    this.#types = new Map();
  }

  /** Never rejects: an error becomes the gap of its type. */
  async #readAll(session: ObjectSession): Promise<void> {
    this.#reading = new AbortController();
    const { signal } = this.#reading;
    const types = searchedTypes(session).map((one) => this.#types.get(one.type) ?? one);
    this.#types = new Map(types.map((one) => [one.type, one]));
    const due = types.filter(({ freshUntilMs }) => freshUntilMs <= session.clock.monotonicMs());
    const work = async (): Promise<void> => {
      for (let one = due.shift(); one && !signal.aborted; one = due.shift()) {
        await this.#read(one, session, signal);
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_LISTS }, work));
    this.#reading = undefined;
  }

  async #read(one: IndexedType, session: ObjectSession, signal: AbortSignal): Promise<void> {
    const beganMs = session.clock.monotonicMs();
    const names: ObjectName[] = [];
    let gap: string | undefined;
    try {
      for await (const page of listNames(session, one.resource, signal)) {
        const room = Math.max(0, MAX_NAMES - this.#countOthers(one) - names.length);
        for (const name of page.names.slice(0, room)) names.push(name);
        // The old names serve until the new list is as long.
        if (names.length >= one.names.length) one.names = names;
        gap = page.namespace === undefined ? undefined : `only the namespace ${page.namespace}`;
        if (page.names.length <= room) continue;
        gap = "too many objects";
        break;
      }
    } catch (error) {
      gap = isApiError(error, "Forbidden") ? "forbidden" : errorText(error);
    }
    const nowMs = session.clock.monotonicMs();
    one.names = names;
    one.gap = gap;
    one.freshUntilMs = nowMs + FRESH_FACTOR * (nowMs - beganMs);
  }

  #countOthers(one: IndexedType): number {
    return [...this.#types.values()].reduce(
      (sum, other) => sum + (other === one ? 0 : other.names.length),
      0,
    );
  }
}

/** The most important type comes first. */
function searchedTypes({ resources }: ObjectSession): readonly IndexedType[] {
  return resources
    .listableResources()
    .map((resource) => ({
      resource,
      type: qualifiedResource(resource),
      kind: resource.kind,
      aliases: [resource.kind.toLowerCase(), resource.resource, ...resource.shortNames],
      names: [],
      gap: undefined,
      freshUntilMs: -Infinity,
    }))
    .filter(({ type }) => !UNSEARCHED.test(type))
    .toSorted((a, b) => typeRank(a.type, a.resource.group) - typeRank(b.type, b.resource.group));
}
