/**
 * Encodes an audit event as one line of JSON. Every request needs this, so it is several times
 * faster than `JSON.stringify`. The client's fields are cached as text, because many events share
 * them. The other strings are checked for characters that need escaping. If any are found,
 * `JSON.stringify` encodes the event.
 */
import type { User } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Status } from "@sagong/api/gen/meta-v1";
import { BoundedMap } from "@sagong/base";
import type { AuditedObject, AuditEvent } from "./audit-event.ts";

/** Characters that need no escaping in JSON. */
const PLAIN = /^[ !#-[\]-~]*$/;

type Sender = Pick<
  AuditEvent,
  "impersonatedUser" | "authenticationMetadata" | "sourceIPs" | "userAgent"
>;

/** Cache of the last encoded client fields, by user. Many requests share one user object. */
const senderTexts = new WeakMap<User, { readonly sender: Sender; readonly text: string }>();
const MAX_NOTE_TEXTS = 1_000;
/** Cache of encoded annotations. All requests that one rule allows have the same reason. */
const noteTexts = new BoundedMap<string, string>(MAX_NOTE_TEXTS);

export function encodeEvent(event: AuditEvent): string {
  const { level, auditID, stage, requestURI, verb, objectRef, responseStatus } = event;
  const own = auditID + requestURI + verb;
  if (!PLAIN.test(objectRef ? own + joinObjectFields(objectRef) : own))
    return encodeWithEscaping(event);
  return (
    `{"kind":"${event.kind}","apiVersion":"${event.apiVersion}","level":"${level}","auditID":"${auditID}"` +
    `,"stage":"${stage}","requestURI":"${requestURI}","verb":"${verb}",${senderText(event)}` +
    (objectRef ? `,"objectRef":${objectText(objectRef)}` : "") +
    (responseStatus ? `,"responseStatus":${statusText(responseStatus)}` : "") +
    jsonField("requestObject", event.requestObject) +
    jsonField("responseObject", event.responseObject) +
    `,"requestReceivedTimestamp":"${event.requestReceivedTimestamp}","stageTimestamp":"${event.stageTimestamp}"` +
    (event.annotations ? `,"annotations":${annotationsText(event.annotations)}}` : "}")
  );
}

function encodeWithEscaping(event: AuditEvent): string {
  return writeJson({ ...event, ...usersOf(event) });
}

function usersOf({ user, impersonatedUser }: AuditEvent): object {
  return {
    user: user ? toUserInfo(user) : {},
    impersonatedUser: impersonatedUser && toUserInfo(impersonatedUser),
  };
}

function toUserInfo({ name, uid, groups, extra }: User): unknown {
  return { username: name, uid, groups, extra };
}

/** The fields about the client, without braces. */
function senderText(event: AuditEvent): string {
  const { user, impersonatedUser, authenticationMetadata, sourceIPs, userAgent } = event;
  const known = user && senderTexts.get(user);
  if (known && isSameSender(known.sender, event)) return known.text;
  const sender = { impersonatedUser, authenticationMetadata, sourceIPs, userAgent };
  const fields = { ...usersOf(event), authenticationMetadata, sourceIPs, userAgent };
  const text = JSON.stringify(fields).slice(1, -1);
  if (user) senderTexts.set(user, { sender, text });
  return text;
}

function isSameSender(a: Sender, b: Sender): boolean {
  return (
    a.impersonatedUser === b.impersonatedUser &&
    a.authenticationMetadata === b.authenticationMetadata &&
    a.userAgent === b.userAgent &&
    a.sourceIPs?.length === b.sourceIPs?.length &&
    (a.sourceIPs ?? []).every((one, i) => one === b.sourceIPs?.[i])
  );
}

/** Most responses contain only a code. */
function statusText(told: Status): string {
  const { status, message, reason, details, code } = told;
  const isPlain = (status ?? message ?? reason ?? details) === undefined;
  return isPlain ? `{"metadata":{},"code":${code}}` : JSON.stringify(told);
}

function joinObjectFields(object: AuditedObject): string {
  const { resource, namespace = "", name = "", uid = "", apiGroup = "", apiVersion } = object;
  const { resourceVersion = "", subresource = "" } = object;
  return resource + namespace + name + uid + apiGroup + apiVersion + resourceVersion + subresource;
}

function objectText(object: AuditedObject): string {
  return (
    `{"resource":"${object.resource}"` +
    stringField("namespace", object.namespace) +
    stringField("name", object.name) +
    stringField("uid", object.uid) +
    stringField("apiGroup", object.apiGroup) +
    stringField("apiVersion", object.apiVersion) +
    stringField("resourceVersion", object.resourceVersion) +
    stringField("subresource", object.subresource) +
    "}"
  );
}

function annotationsText(notes: Readonly<Record<string, string>>): string {
  let all = "";
  for (const key in notes) {
    all += `${all === "" ? "" : ","}${cachedAnnotationText(key)}:${cachedAnnotationText(notes[key] ?? "")}`;
  }
  return `{${all}}`;
}

function cachedAnnotationText(note: string): string {
  return noteTexts.getOrInsertComputed(note, JSON.stringify);
}

function stringField(name: string, value: string | undefined): string {
  return value === undefined ? "" : `,"${name}":"${value}"`;
}

function jsonField(name: string, value: unknown): string {
  return value === undefined ? "" : `,"${name}":${writeJson(value)}`;
}
