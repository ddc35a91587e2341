/** DELETE of one object, or of all objects that match a selector. */
import {
  badRequest,
  ifFound,
  invalidOptions,
  keyOf,
  type KubeObject,
  type ObjectKey,
  parseQueryBoolean,
  runWithPauses,
} from "@sagong/api";
import { requireAccess } from "@sagong/api/access";
import { checkObjectSize, parseInteger } from "@sagong/api/codec";
import { type ExpectedKind, readObject } from "@sagong/api/kinds";
import { FieldErrors } from "@sagong/api/validation";
import { type DeleteOptions, SERVER_CONTEXT } from "../admission/write-context.ts";
import { canBeRemoved } from "../registry/finalizers.ts";
import { writeObject } from "../registry/write-object.ts";
import { awaitAndSendWarnings } from "./handle-write.ts";
import { parseBody, readRequestBody } from "./read-body.ts";
import type { RequestUrl } from "./request-info.ts";
import { checkDryRun, keyOfCall, parseListOptions, type ResourceCall } from "./resource-request.ts";
import { sendList, sendObject, sendStatus } from "./send-response.ts";

export async function handleDelete(call: ResourceCall): Promise<void> {
  const { resource } = call;
  const key = keyOfCall(call);
  const deletion = await parseDeleteOptions(call);
  if (deletion.ignoresReadErrors) return handleUnsafeDelete(call, key, deletion);
  const object = await deleteOne(call, key, deletion);
  if (resource.strategy.returnsDeleted || isTerminating(call, object))
    return sendObject(call, object);
  return sendDeleted(call, key, object.metadata.uid);
}

async function handleUnsafeDelete(
  call: ResourceCall,
  key: ObjectKey,
  { dryRun }: ParsedDeleteOptions,
): Promise<void> {
  const { resource: kind, user } = call;
  const { registry } = call.server;
  const { group, version, resource } = kind;
  const verb = "unsafe-delete-ignore-read-errors";
  await requireAccess(registry.authorizer, user, { verb, group, version, resource, ...key });
  await registry.deleteUnreadable({ kind, key, context: { ...SERVER_CONTEXT, user, dryRun } });
  return sendDeleted(call, key);
}

function sendDeleted(call: ResourceCall, key: ObjectKey, uid?: string): Promise<void> {
  const { resource } = call;
  return sendStatus(call, {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Success",
    details: {
      name: key.name,
      ...(resource.group === "" ? {} : { group: resource.group }),
      kind: resource.resource,
      uid,
    },
  });
}

/** Whether the object is marked as deleted but still exists. */
function isTerminating({ resource }: ResourceCall, object: KubeObject): boolean {
  return object.metadata.deletionTimestamp !== undefined && !canBeRemoved(resource, object);
}

/** Deletes the matching objects, and responds with their last states. */
export async function handleDeleteCollection(call: ResourceCall): Promise<void> {
  const { resource, server } = call;
  const deletion = await parseDeleteOptions(call);
  const list = await server.registry.list(resource, {
    ...parseListOptions(call),
    resourceVersion: undefined,
    isLazy: true,
  });
  for (const object of list.items) {
    if (call.signal.aborted) break;
    // Another client may have deleted the object already.
    await ifFound(deleteOne(call, keyOf(object), deletion));
  }
  return sendList(call, list.items, list.metadata);
}

interface ParsedDeleteOptions {
  readonly options: DeleteOptions;
  readonly dryRun: boolean;
  readonly ignoresReadErrors: boolean;
}

async function deleteOne(
  call: ResourceCall,
  key: ObjectKey,
  { options, dryRun }: ParsedDeleteOptions,
): Promise<KubeObject> {
  const { resource: kind, user, server, notes } = call;
  const context = { ...SERVER_CONTEXT, user, dryRun, notes, lifetime: call };
  const content = { verb: "delete", options } as const;
  const { object } = await awaitAndSendWarnings(
    call,
    writeObject({ kind, key, content, context }, server),
  );
  return object;
}

const IGNORE_READ_ERRORS = "ignoreStoreReadErrorWithClusterBreakingPotential";
/** Options that need a readable object. */
const OF_READABLE = [
  "propagationPolicy",
  "orphanDependents",
  "gracePeriodSeconds",
  "preconditions",
] as const;

/** DeleteOptions of meta/v1, from the body or, without a body, from the query. */
interface RawDeleteOptions extends KubeObject {
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: string;
  readonly orphanDependents?: boolean;
  readonly [IGNORE_READ_ERRORS]?: boolean;
  readonly dryRun?: readonly string[];
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
}

const EXPECTED: ExpectedKind = { group: "", version: "v1", kind: "DeleteOptions" };

async function parseDeleteOptions(call: ResourceCall): Promise<ParsedDeleteOptions> {
  const body = await readRequestBody(call.request);
  const options = body.length === 0 ? queryOptions(call.url) : await bodyOptions(call, body);
  const { gracePeriodSeconds, propagationPolicy, orphanDependents, dryRun = [] } = options;
  const errors = new FieldErrors();
  if (orphanDependents !== undefined && propagationPolicy !== undefined) {
    errors.invalid(
      "propagationPolicy",
      propagationPolicy,
      "orphanDependents and deletionPropagation cannot be both set",
    );
  }
  if (propagationPolicy !== undefined && !POLICIES.includes(propagationPolicy))
    errors.notSupported("propagationPolicy", propagationPolicy, [...POLICIES, "nil"]);
  checkDryRun(dryRun, errors);
  const ignoresReadErrors = options[IGNORE_READ_ERRORS] ?? false;
  if (ignoresReadErrors) {
    if (call.info.name === undefined)
      errors.invalid(
        IGNORE_READ_ERRORS,
        true,
        "is not allowed with DELETECOLLECTION, try again after removing the option",
      );
    for (const name of OF_READABLE.filter((one) => options[one] !== undefined))
      errors.invalid(IGNORE_READ_ERRORS, true, `cannot be set together with .${name}`);
  }
  if (errors.causes.length > 0) throw invalidOptions("DeleteOptions", errors.causes);
  const policyOfOrphans = orphanDependents ? "Orphan" : "Background";
  return {
    options: {
      gracePeriodSeconds,
      propagationPolicy:
        propagationPolicy ?? (orphanDependents === undefined ? undefined : policyOfOrphans),
      ...options.preconditions,
    },
    dryRun: dryRun.length > 0,
    ignoresReadErrors,
  };
}

const POLICIES = ["Foreground", "Background", "Orphan"];

async function bodyOptions(call: ResourceCall, body: Buffer): Promise<RawDeleteOptions> {
  const options = { schema: call.server.schema, expected: EXPECTED };
  const contentType = call.request.headers["content-type"];
  const { pause } = call.server.registry;
  const source = await runWithPauses(parseBody(body, { ...options, contentType }), pause);
  checkObjectSize(source.tree, "the body");
  call.audit?.recordRequestBody(source.tree);
  const { object } = readObject(source, { ...options, fieldValidation: "Ignore" });
  return object as RawDeleteOptions; // The schema has validated it as this kind.
}

function queryOptions({ searchParams }: RequestUrl): RawDeleteOptions {
  const text = (name: string): string | undefined => searchParams.get(name) || undefined;
  const grace = searchParams.get("gracePeriodSeconds");
  const seconds = grace === null ? undefined : parseInteger(grace);
  if (grace !== null && seconds === undefined)
    throw badRequest(`gracePeriodSeconds: Invalid value: "${grace}": expected an int64`);
  const propagationPolicy = text("propagationPolicy");
  return {
    metadata: {},
    // The generated type is `number`, also for an int64.
    ...(seconds === undefined ? {} : { gracePeriodSeconds: seconds as number }),
    ...(propagationPolicy === undefined ? {} : { propagationPolicy }),
    [IGNORE_READ_ERRORS]: parseQueryBoolean(searchParams.get(IGNORE_READ_ERRORS)),
    dryRun: searchParams.getAll("dryRun").filter((value) => value !== ""),
  };
}
