/**
 * Applies several manifests in one transaction, so that either all or none take effect. Each change
 * is planned as for a single manifest. Requires Sagong's API server.
 */
import { ApiError, ifFound, isApiError, type KubeObject, qualifiedResource } from "@sagong/api";
import { adoptClientSideFields } from "@sagong/api/managed-fields";
import { assertDefined } from "@sagong/base";
import type { RestRequest } from "../rest/rest-connection.ts";
import {
  type ApplyResult,
  applyManifest,
  type ApplyOptions,
  keyOfTarget,
  MAX_ATTEMPTS,
} from "./apply-manifest.ts";
import { adoptFields, applyOnServer, type ServerSideOptions } from "./apply-on-server.ts";
import type { ManifestTarget } from "./manifest-target.ts";
import { ObjectError } from "./object-error.ts";
import type { ObjectSession } from "./object-session.ts";
import { refusalReason } from "./refused-patch.ts";
import {
  refusedRequestIndex,
  REQUEST_FIELD,
  sendTransaction,
  type TransactionResponse,
} from "./send-transaction.ts";

export type ApplyTogetherOptions =
  | (ApplyOptions & { readonly isServerSide: false })
  | (ServerSideOptions & { readonly isServerSide: true });

/**
 * Resources that are sent first, in this order, because admission applies them to other objects.
 */
const SENT_FIRST: ReadonlyMap<string, number> = new Map(
  ["namespaces", "limitranges", "resourcequotas"].map((resource, rank) => [resource, rank]),
);

/**
 * Resolves with the results in manifest order. Rejects with the first error, which names the file
 * and line of its manifest.
 */
export async function applyAtomically(
  session: ObjectSession,
  targets: readonly ManifestTarget[],
  options: ApplyTogetherOptions,
): Promise<readonly ApplyResult[]> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await applyOnce(session, await withAdoptedFields(session, targets, options), options);
    } catch (error) {
      // An object was created or changed in the meantime.
      const isRace = isApiError(error, "AlreadyExists", "Conflict");
      if (!isRace || attempt >= MAX_ATTEMPTS || options.isServerSide)
        throw withManifestLocation(error, targets);
    }
  }
}

/**
 * Takes over the fields of client-side apply before the transaction, so that the transaction itself
 * removes the dropped ones. A dry run comes first, because a refusal must change nothing.
 */
async function withAdoptedFields(
  session: ObjectSession,
  targets: readonly ManifestTarget[],
  options: ApplyTogetherOptions,
): Promise<readonly ManifestTarget[]> {
  if (!options.isServerSide || options.dryRun !== "none") return targets;
  const adopted = [...targets];
  let isChecked = false;
  for (const [index, target] of targets.entries()) {
    const { resource, object, name } = target;
    const live = name ? await ifFound(session.calls.get(resource, keyOfTarget(target))) : undefined;
    if (!live || !adoptClientSideFields(live, options.fieldManager)) continue;
    if (!isChecked) await applyOnce(session, targets, { ...options, dryRun: "server" });
    isChecked = true;
    const resourceVersion = await adoptFields(session, target, { ...options, live });
    const metadata = { ...object.metadata, resourceVersion };
    if (object.metadata.resourceVersion)
      adopted[index] = { ...target, object: { ...object, metadata } };
  }
  return adopted;
}

async function applyOnce(
  session: ObjectSession,
  targets: readonly ManifestTarget[],
  options: ApplyTogetherOptions,
): Promise<readonly ApplyResult[]> {
  const requests: PlannedRequest[] = [];
  const planned: ApplyResult[] = [];
  for (const [index, target] of targets.entries()) {
    const take = (request: RestRequest): KubeObject => {
      requests.push({ index, request });
      // The manifest stands in for the answer. Its managers are those of saved output.
      return {
        ...target.object,
        metadata: { ...target.object.metadata, managedFields: undefined },
      };
    };
    const planning = { ...session, calls: session.calls.divertWritesTo(take) };
    planned.push(
      await (options.isServerSide
        ? applyOnServer(planning, target, withoutServerDryRun(options))
        : applyManifest(planning, target, withoutServerDryRun(options))),
    );
  }
  if (requests.length === 0) return planned;
  const rankOf = ({ index }: PlannedRequest): number =>
    SENT_FIRST.get(
      qualifiedResource(assertDefined(targets[index], "a request has a target").resource),
    ) ?? SENT_FIRST.size;
  requests.sort((a, b) => rankOf(a) - rankOf(b));
  const { objects } = await send(session, requests, options.dryRun === "server");
  const written = new Map(requests.map(({ index }, at) => [index, objects[at]]));
  return planned.map((one, index) => ({ ...one, object: written.get(index) ?? one.object }));
}

interface PlannedRequest {
  /** Index of the manifest. */
  readonly index: number;
  readonly request: RestRequest;
}

/** Options for planning. The dry run applies to the whole transaction, not to each object. */
function withoutServerDryRun<O extends ApplyOptions | ServerSideOptions>(options: O): O {
  return options.dryRun === "server" ? { ...options, dryRun: "none" } : options;
}

async function send(
  { calls }: ObjectSession,
  planned: readonly PlannedRequest[],
  isDryRun: boolean,
): Promise<TransactionResponse> {
  const requests = planned.map(({ request }) => request);
  try {
    return await sendTransaction(calls, requests, isDryRun);
  } catch (error) {
    throw withManifestIndex(error, planned);
  }
}

/** Replaces the request index in an error with the index of the request's manifest. */
function withManifestIndex(error: unknown, planned: readonly PlannedRequest[]): unknown {
  if (!isApiError(error)) return error;
  const causes = error.details?.causes?.map((cause) => {
    const at = REQUEST_FIELD.exec(cause.field ?? "")?.[1];
    const index = at === undefined ? undefined : planned[Number(at)]?.index;
    return index === undefined ? cause : { ...cause, field: `requests[${index}]` };
  });
  const { reason, message, code, details } = error;
  return new ApiError(reason, message, details && { ...details, causes }, { code });
}

function withManifestLocation(error: unknown, targets: readonly ManifestTarget[]): unknown {
  if (!isApiError(error)) return error;
  const target = targets[refusedRequestIndex(error) ?? -1];
  if (!target) return error;
  const { source, place } = target;
  return new ObjectError(
    `nothing was applied: ${source}, ${place}: ${refusalReason(error, target) ?? error.message}`,
  );
}
