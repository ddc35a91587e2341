/**
 * `sagong diff --at`: compares current objects with their past state, without the fields that the
 * server manages.
 */
import {
  type ApiError,
  ifFound,
  ignoreApiError,
  isApiError,
  type KubeObject,
  type Stored,
} from "@sagong/api";
import { type ApiCalls, keyIn, openPastSession, type ServerResource } from "@sagong/client/objects";
import { type FileFlags, readTargets, type Session } from "@sagong/client/session";
import type { ReportFlags } from "../../report-format.ts";
import { parseTargets } from "../../session/resource-arguments.ts";
import { compareTexts, type BeforeAndAfter } from "./compare-folders.ts";
import { toComparableTexts } from "./compared-texts.ts";
import { fileName } from "./file-name.ts";

export interface SinceFlags extends FileFlags, ReportFlags {
  readonly at: string;
  readonly showManagedFields: boolean;
}

interface DiffTarget {
  readonly resource: ServerResource;
  readonly namespace?: string | undefined;
  /** Undefined: all objects of the resource. */
  readonly name?: string | undefined;
}

/** Resolves with the exit code of the diff program. */
export async function diffSince(
  session: Session,
  words: readonly string[],
  flags: SinceFlags,
): Promise<number> {
  const past = await openPastSession(session, flags.at);
  return compareTexts(session.io, { ...flags, names: ["THEN", "NOW"] }, async (write) => {
    const places = await resolveDiffTargets(session, words, flags);
    const refusals: ApiError[] = [];
    // Types that the user did not name are skipped if they cannot be read.
    const skip = (error: unknown): readonly never[] => {
      if (words.length > 0 || flags.filename || !isApiError(error, "Forbidden")) throw error;
      refusals.push(error);
      return [];
    };
    for (let at = 0; at < places.length; at += PLACES_AT_ONCE) {
      const some = places.slice(at, at + PLACES_AT_ONCE);
      const states = await Promise.all(
        some.map((place) => readBeforeAndAfter({ session, past }, place).catch(skip)),
      );
      for (const { file, before, after } of states.flat()) {
        await write(file, toDiffTexts({ before, after }, flags.showManagedFields));
      }
    }
    reportReadErrors(session, refusals, places.length);
  });
}

/** Throws if nothing could be read, because an empty comparison would mean "no differences". */
function reportReadErrors({ io }: Session, refusals: readonly ApiError[], places: number): void {
  const [first] = refusals;
  if (!first) return;
  if (refusals.length === places) throw first;
  const types = refusals.map(({ details, message }) => details?.kind ?? message).toSorted();
  io.err(`Not compared, because permission is missing: ${types.join(", ")}.\n`);
}

/** Number of places that are read in parallel. Each needs two requests, for the past and the present. */
const PLACES_AT_ONCE = 4;

async function readBeforeAndAfter(
  { session, past }: { readonly session: Session; readonly past: Session },
  place: DiffTarget,
): Promise<readonly (BeforeAndAfter<KubeObject> & { readonly file: string })[]> {
  const [before, after] = await Promise.all([
    objectsAt(past.calls, place),
    objectsAt(session.calls, place),
  ]);
  const all = new Set([...before.keys(), ...after.keys()]);
  return [...all].map((file) => ({ file, before: before.get(file), after: after.get(file) }));
}

function toDiffTexts(
  { before, after }: BeforeAndAfter<KubeObject>,
  showManagedFields: boolean,
): BeforeAndAfter<string> {
  const [merged, live] = after ? [after, before] : [before, undefined];
  if (!merged) return { before: undefined, after: undefined };
  const texts = toComparableTexts({ live, merged }, showManagedFields);
  return after
    ? { before: texts.live, after: texts.merged }
    : { before: texts.merged, after: undefined };
}

async function resolveDiffTargets(
  session: Session,
  words: readonly string[],
  flags: SinceFlags,
): Promise<readonly DiffTarget[]> {
  const { resources, namespace } = session;
  if (flags.filename) return readTargets(session, flags);
  if (words.length > 0) {
    return parseTargets(words, resources, "diff").map((target) => ({ ...target, namespace }));
  }
  return resources
    .listableResources()
    .filter(
      ({ namespaced, verbs, resource }) =>
        namespaced && verbs.includes("create") && !DERIVED_RESOURCES.has(resource),
    )
    .map((resource) => ({ resource, namespace }));
}

/** Resources that are derived from other objects or change constantly. */
const DERIVED_RESOURCES: ReadonlySet<string> = new Set([
  "controllerrevisions",
  "endpoints",
  "endpointslices",
  "events",
  "leases",
]);

/**
 * Objects by file name. Objects that a controller created are omitted, because they are derived
 * from their owner.
 */
async function objectsAt(
  calls: ApiCalls,
  { resource, namespace, name }: DiffTarget,
): Promise<ReadonlyMap<string, KubeObject>> {
  const found = await read(calls, { resource, namespace, name });
  const shown = found.filter(
    ({ metadata }) =>
      name !== undefined || !metadata.ownerReferences?.some((one) => one.controller),
  );
  return new Map(
    shown.map((object) => {
      const place = { namespace: object.metadata.namespace, name: object.metadata.name };
      return [fileName({ resource, ...place }), withoutStatusAndVersions(object)];
    }),
  );
}

async function read(
  calls: ApiCalls,
  { resource, namespace, name }: DiffTarget,
): Promise<readonly Stored[]> {
  const place = resource.namespaced ? namespace : undefined;
  if (name !== undefined) {
    const found = await ifFound(calls.get(resource, keyIn(place, { resource, name })));
    return found ? [found] : [];
  }
  const list = calls.list(resource, { namespace: place });
  // The resource may have no history, or did not exist yet.
  return (await ignoreApiError(list, "MethodNotAllowed", "NotFound"))?.items ?? [];
}

function withoutStatusAndVersions(object: KubeObject): KubeObject {
  const { status: _status, ...rest }: KubeObject & { readonly status?: unknown } = object;
  const { resourceVersion: _version, generation: _generation, ...metadata } = object.metadata;
  return { ...rest, metadata };
}
