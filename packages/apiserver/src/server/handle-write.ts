/** POST, PUT and PATCH of objects and subresources: prepares the body for `writeObject`. */
import {
  badRequest,
  parseQueryBoolean,
  runWithPauses,
  type ServedDefinition,
  type Steps,
} from "@sagong/api";
import { duplicateFields, JsonSyntaxError, parseJson } from "@sagong/api/codec";
import type { ExpectedKind, ObjectSource } from "@sagong/api/kinds";
import type { PatchType } from "@sagong/client";
import type { WriteContext } from "../admission/write-context.ts";
import type { ObjectPatch } from "../registry/patch-object.ts";
import { type WriteContent, writeObject, type WriteResult } from "../registry/write-object.ts";
import { sendWarnings } from "./http-exchange.ts";
import { parseYamlInSteps } from "./parse-yaml.ts";
import { mediaTypeOf, parseBody, readRequestBody, unsupportedMediaType } from "./read-body.ts";
import { parseWriteOptions, type ResourceCall } from "./resource-request.ts";
import { sendWriteResult } from "./send-response.ts";
import { YamlSyntaxError } from "./yaml-value.ts";

type WriteCall = ResourceCall<ServedDefinition>;

export async function handleCreate(call: WriteCall): Promise<void> {
  const context = parseWriteOptions(call, "CreateOptions");
  await write(call, context, { verb: "create", parse: await readBodyAndCreateParser(call) });
}

export async function handleUpdate(call: WriteCall): Promise<void> {
  const context = parseWriteOptions(call, "UpdateOptions");
  await write(call, context, { verb: "update", parse: await readBodyAndCreateParser(call) });
}

const PATCH_TYPES: ReadonlyMap<string, PatchType> = new Map([
  ["application/json-patch+json", "json"],
  ["application/merge-patch+json", "merge"],
  ["application/strategic-merge-patch+json", "strategic-merge"],
]);

/** Strategic merge patches need a Go type that defines how lists are merged. Custom resources have none. */
const PATCH_TYPES_OF_CUSTOM: typeof PATCH_TYPES = new Map(
  [...PATCH_TYPES].filter(([, type]) => type !== "strategic-merge"),
);

const APPLY = "application/apply-patch+yaml";

export async function handlePatch(call: WriteCall): Promise<void> {
  const media = mediaTypeOf(call.request.headers["content-type"]);
  if (media === APPLY) return handleApply(call);
  const { custom, replacesBuiltIn } = call.resource;
  // Earlier releases of `sagong apply` send strategic merge patches for all built-in kinds.
  const types = custom && !replacesBuiltIn ? PATCH_TYPES_OF_CUSTOM : PATCH_TYPES;
  const type = types.get(media);
  if (type === undefined) throw unsupportedMediaType([...types.keys(), APPLY]);
  const context = parseWriteOptions(call, "PatchOptions");
  const steps = parsePatch((await readWriteBody(call)).toString("utf8"), type);
  const patch = await runWithPauses(steps, call.server.registry.pause);
  call.audit?.recordRequestBody(patch.patch);
  await write(call, context, { verb: "patch", patch });
}

async function handleApply(call: WriteCall): Promise<void> {
  const context = parseWriteOptions(call, "PatchOptions", true);
  const force = parseQueryBoolean(call.url.searchParams.get("force"));
  const text = (await readWriteBody(call)).toString("utf8");
  const source = await runWithPauses(parseConfiguration(text), call.server.registry.pause);
  call.audit?.recordRequestBody(source.tree);
  await write(call, context, { verb: "apply", source, force });
}

async function write(call: WriteCall, context: WriteContext, content: WriteContent): Promise<void> {
  const { resource: kind, info, server } = call;
  const key = { name: info.name, namespace: kind.namespaced ? info.namespace : undefined };
  if (kind.deprecation) call.notes.warn(kind.deprecation);
  const { object, isNew } = await awaitAndSendWarnings(
    call,
    writeObject({ kind, key, content, context }, server),
  );
  await server.registry.pause();
  await sendWriteResult(call, object, isNew ? 201 : 200);
}

/** Sends the warnings of a write, even if it is refused. */
export async function awaitAndSendWarnings(
  { notes, response }: Pick<WriteCall, "notes" | "response">,
  written: Promise<WriteResult>,
): Promise<WriteResult> {
  try {
    return await written;
  } finally {
    sendWarnings(response, notes.warnings);
  }
}

async function readWriteBody({ request, server }: WriteCall): Promise<Buffer> {
  const body = await readRequestBody(request);
  await server.registry.pause();
  return body;
}

async function readBodyAndCreateParser(
  call: WriteCall,
): Promise<(expected: ExpectedKind) => Promise<ObjectSource>> {
  const body = await readWriteBody(call);
  const { schema, registry } = call.server;
  const contentType = call.request.headers["content-type"];
  return async (expected) => {
    const steps = parseBody(body, { schema, contentType, expected });
    const source = await runWithPauses(steps, registry.pause);
    call.audit?.recordRequestBody(source.tree);
    return source;
  };
}

/**
 * Parses the body of a server-side apply. The body is YAML by definition, but most clients send the
 * JSON subset, which is faster to parse.
 */
function* parseConfiguration(text: string): Steps<ObjectSource> {
  try {
    const { value, occurrences } = parseJson(text);
    if (occurrences.size === 0) return { tree: value, errors: [] };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
  }
  try {
    const { value, duplicates } = yield* parseYamlInSteps(text);
    return { tree: value, errors: duplicates };
  } catch (error) {
    if (!(error instanceof YamlSyntaxError)) throw error;
    throw badRequest(`error decoding patch: error converting YAML to JSON: ${error.message}`);
  }
}

function* parsePatch(text: string, type: PatchType): Steps<ObjectPatch> {
  try {
    const parsed = parseJson(text);
    const duplicates = duplicateFields(parsed);
    yield; // Reading `wholeFloats` can be a long step of its own.
    return {
      type,
      patch: parsed.value,
      wholeFloats: parsed.wholeFloats,
      errors: type === "json" ? duplicates.map((error) => `json patch ${error}`) : duplicates,
    };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    throw badRequest(`error decoding patch: ${error.message}`);
  }
}
