/** Sends responses in a format that the client accepts, and no faster than the client reads. */
import { ApiError, apiVersionOf, type KubeObject, type ServedDefinition } from "@sagong/api";
import { messageTypeOf } from "@sagong/api/codec";
import type { ListMeta, Status } from "@sagong/api/gen/meta-v1";
import { listKindOf } from "@sagong/api/kinds";
import type { Schema } from "@sagong/api/schema";
import { CachedObject } from "../storage/cached-object.ts";
import { fromStored } from "../storage/stored-form.ts";
import {
  type AcceptedFormat,
  type MediaName,
  negotiate,
  negotiateObject,
  offeredTypes,
} from "./content-negotiation.ts";
import { sendBodyParts } from "./http-exchange.ts";
import { JSON_MEDIA, PRETTY_JSON_MEDIA, YAML_MEDIA } from "./media/json-media.ts";
import type { Media, StreamMedia } from "./media/media.ts";
import { protobufMedia } from "./media/protobuf-media.ts";
import { type ResponseKind, ObjectEncoder } from "./object-encoder.ts";
import { type ApiCall, includeObjectOf, type ResourceCall } from "./resource-request.ts";

/** Throws `ApiError` NotAcceptable. */
export function negotiateFormat(
  call: ResourceCall<ServedDefinition>,
  isWatch = false,
): AcceptedFormat {
  const { request, server } = call;
  const kind = responseKind(call);
  const type = { kind: kind.kind, apiVersion: apiVersionOf(kind) };
  const offer = {
    isWatch,
    hasProtobuf: messageTypeOf(server.schema, type) !== undefined,
    hasTable: kind.columns !== undefined,
  };
  const form = negotiateObject(request.headers["accept"], offer);
  if (form) return form;
  const types = offeredTypes(offer);
  throw new ApiError("NotAcceptable", `only the following media types are accepted: ${types}`);
}

/** The kind in the response: the resource's kind, or the requested subresource's kind. */
function responseKind({
  resource,
  info: { subresource },
}: ResourceCall<ServedDefinition>): ResponseKind {
  if (subresource === undefined) return resource;
  const part = resource.subresources.find(({ name }) => name === subresource);
  return part === undefined || part.kind === resource.kind ? resource : part;
}

/** Sends the result of a write or of a subresource read. The result may be a Status. */
export function sendWriteResult(
  call: ResourceCall<ServedDefinition>,
  part: KubeObject,
  code = 200,
): Promise<void> {
  return part.kind === "Status" ? sendStatus(call, part, code) : sendObject(call, part, code);
}

export function sendObject(
  call: ResourceCall<ServedDefinition>,
  object: CachedObject | KubeObject,
  code = 200,
): Promise<void> {
  const media = mediaOf(call, negotiateFormat(call).media);
  // For a read, the object's name is already in the URL.
  if (object instanceof CachedObject)
    call.audit?.recordResponseLazily(() => toServedForm(call, object));
  else call.audit?.recordResponse(object);
  return send(call, { code, media, parts: createObjectEncoder(call, media).object(object) });
}

export function sendList(
  call: ResourceCall,
  items: readonly (CachedObject | KubeObject)[],
  metadata: ListMeta,
): Promise<void> {
  const media = mediaOf(call, negotiateFormat(call).media);
  call.audit?.recordResponseLazily(() => ({
    kind: listKindOf(call.resource),
    apiVersion: apiVersionOf(call.resource),
    metadata,
    items: items.map((one) => (one instanceof CachedObject ? toServedForm(call, one) : one)),
  }));
  const parts = createObjectEncoder(call, media).list(items, metadata);
  return send(call, { code: 200, media, parts });
}

export function createObjectEncoder(
  call: ResourceCall<ServedDefinition>,
  media: Media,
  isWatch = false,
): ObjectEncoder {
  return new ObjectEncoder({
    kind: responseKind(call),
    accepted: negotiateFormat(call, isWatch),
    media,
    table: { nowMs: () => call.server.clock.wallMs(), includeObject: includeObjectOf(call) },
  });
}

export function sendStatus(
  call: ResourceCall<ServedDefinition>,
  value: KubeObject | Status,
  code = 200,
): Promise<void> {
  const media = mediaOf(call, negotiateFormat(call).media);
  call.audit?.recordResponse(value);
  return send(call, { code, media, parts: encodeValue(media, value) });
}

function toServedForm(
  { resource }: ResourceCall<ServedDefinition>,
  { object }: CachedObject,
): KubeObject {
  return fromStored(resource, object);
}

export function encodeValue(media: Media, value: KubeObject | Status): Iterable<Uint8Array> {
  const { kind = "", apiVersion = "", ...rest } = value;
  const type = { kind, apiVersion };
  return media.object(type, media.body(type, rest));
}

/** The format of an error: the client's preferred format if available, else JSON. */
export function errorMedia(accept: string | undefined, schema: Schema): Media {
  const form = negotiate(accept, ({ as }) => as === undefined);
  if (form?.media === "protobuf") return protobufMedia(schema);
  return form?.media === "yaml" ? YAML_MEDIA : JSON_MEDIA;
}

function mediaOf(call: ResourceCall<ServedDefinition>, name: MediaName): Media {
  if (name === "protobuf") return protobufMedia(call.server.schema);
  if (name === "yaml") return YAML_MEDIA;
  return wantsPretty(call) ? PRETTY_JSON_MEDIA : JSON_MEDIA;
}

/** The format of a watch, which is never indented. Throws `ApiError` NotAcceptable. */
export function streamMediaOf(call: ResourceCall): StreamMedia {
  const isProtobuf = negotiateFormat(call, true).media === "protobuf";
  return isProtobuf ? protobufMedia(call.server.schema) : JSON_MEDIA;
}

/** User agents that get indented JSON by default. */
const READ_BY_PEOPLE = /^(?:curl|Wget|Mozilla\/5\.0)/;

function wantsPretty({ url, request }: ApiCall): boolean {
  const value = url.searchParams.get("pretty");
  if (value) return /^(?:1|t|true)$/i.test(value);
  return READ_BY_PEOPLE.test(request.headers["user-agent"] ?? "");
}

function send(
  { response, request }: ApiCall,
  {
    code,
    media,
    parts,
  }: { readonly code: number; readonly media: Media; readonly parts: Iterable<Uint8Array> },
): Promise<void> {
  if (response.headersSent) return Promise.resolve(); // The timeout response has already been sent.
  response.setHeader("content-type", media.contentType);
  return sendBodyParts(response, { code, parts, request });
}
