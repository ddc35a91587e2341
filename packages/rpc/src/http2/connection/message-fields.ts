/**
 * Checks whether a header or trailer section is valid (RFC 9113 §8.1.1, §8.2, §8.3). An invalid one
 * is an error of its stream.
 */
import type { HeaderField } from "../hpack/header-field.ts";

/** A token (RFC 9110 §5.6.2) in lower case, optionally after a colon (RFC 9113 §8.2.1). */
const FIELD_NAME = /^:?[!#$%&'*+\-.^_`|~0-9a-z]+$/;
// oxlint-disable-next-line no-control-regex -- §8.2.1 forbids these
const FORBIDDEN_IN_VALUE = /[\0\n\r]|^[ \t]|[ \t]$|[^\0-\xff]/;
/** The connection-specific fields, which HTTP/2 forbids (RFC 9113 §8.2.2). */
const CONNECTION_SPECIFIC: ReadonlySet<string> = new Set([
  "connection",
  "proxy-connection",
  "keep-alive",
  "transfer-encoding",
  "upgrade",
]);
/** The pseudo-header fields of a request (RFC 9113 §8.3.1). */
const REQUEST_PSEUDO_FIELDS: ReadonlySet<string> = new Set([
  ":method",
  ":scheme",
  ":authority",
  ":path",
]);
const STATUS = /^[1-9]\d\d$/;
const DIGITS = /^\d{1,15}$/;

/**
 * Removes white space around the values of received fields. §8.2.1 calls such requests malformed,
 * but clients send them, and HTTP/1.1 servers trim them (RFC 9112 §5.1).
 */
export function trimValues(fields: readonly HeaderField[]): readonly HeaderField[] {
  if (!fields.some(needsTrimming)) return fields;
  return fields.map((field) =>
    needsTrimming(field)
      ? { ...field, value: field.value.replaceAll(/^[ \t]+|(?<![ \t])[ \t]+$/g, "") }
      : field,
  );
}

function needsTrimming({ name, value }: HeaderField): boolean {
  return (isBlank(value, 0) || isBlank(value, value.length - 1)) && !name.startsWith(":");
}

function isBlank(value: string, at: number): boolean {
  const code = value.charCodeAt(at);
  return code === 0x20 || code === 0x09;
}

export interface MessageCheck {
  /** The reason why the section is invalid; undefined if it is valid. */
  readonly fault?: string;
  readonly contentLength?: number;
}

/** Checks a request's header section. */
export function checkRequestFields(fields: readonly HeaderField[]): MessageCheck {
  const pseudo = new Map<string, string>();
  let contentLength: number | undefined;
  let host: string | undefined;
  let isRegular = false;
  for (const field of fields) {
    const { name, value } = field;
    const fault = validateField(field);
    if (fault !== undefined) return { fault };
    if (name.startsWith(":")) {
      if (isRegular) return { fault: `the pseudo-header field ${name} after a regular field` };
      if (!REQUEST_PSEUDO_FIELDS.has(name)) return { fault: `${name} in a request` };
      if (pseudo.has(name)) return { fault: `${name} more than once` };
      pseudo.set(name, value);
      continue;
    }
    isRegular = true;
    if (name === "host") host = value;
    if (name !== "content-length") continue;
    const isKnown = contentLength !== undefined && contentLength !== Number(value);
    if (!DIGITS.test(value) || isKnown) return { fault: `the content-length "${value}"` };
    contentLength = Number(value);
  }
  const fault = validateTarget(pseudo, host);
  if (fault !== undefined) return { fault };
  return contentLength === undefined ? {} : { contentLength };
}

export interface ResponseCheck extends MessageCheck {
  /** 100 to 999; 0 if there is a fault. */
  readonly status: number;
}

/** Checks a response's header section (§8.3.2). */
export function checkResponseFields(fields: readonly HeaderField[]): ResponseCheck {
  let status: number | undefined;
  let contentLength: number | undefined;
  let isRegular = false;
  const faultResult = (fault: string): ResponseCheck => ({ fault, status: 0 });
  for (const field of fields) {
    const { name, value } = field;
    const fault = validateField(field);
    if (fault !== undefined) return faultResult(fault);
    if (name.startsWith(":")) {
      if (isRegular) return faultResult(`the pseudo-header field ${name} after a regular field`);
      if (name !== ":status") return faultResult(`${name} in a response`);
      if (status !== undefined) return faultResult(":status more than once");
      // HTTP/2 does not support status 101 (RFC 9113 §8.6).
      if (!STATUS.test(value) || value === "101") return faultResult(`:status "${value}"`);
      status = Number(value);
      continue;
    }
    isRegular = true;
    if (name !== "content-length") continue;
    const isKnown = contentLength !== undefined && contentLength !== Number(value);
    if (!DIGITS.test(value) || isKnown) return faultResult(`the content-length "${value}"`);
    contentLength = Number(value);
  }
  if (status === undefined) return faultResult("no :status");
  return contentLength === undefined ? { status } : { status, contentLength };
}

/** Checks a trailer section: fields as in a header section, but without pseudo-header fields (§8.1). */
export function checkTrailerFields(fields: readonly HeaderField[]): MessageCheck {
  for (const field of fields) {
    const fault = validateTrailerField(field);
    if (fault !== undefined) return { fault };
  }
  return {};
}

/** Checks a single trailer field. Also used for response headers that a handler sets. */
export function validateTrailerField(field: HeaderField): string | undefined {
  const fault = validateField(field);
  if (fault !== undefined) return fault;
  return field.name.startsWith(":") ? `${field.name} in a trailer section` : undefined;
}

function validateField({ name, value }: HeaderField): string | undefined {
  if (!FIELD_NAME.test(name)) return `the field name ${JSON.stringify(name)}`;
  if (FORBIDDEN_IN_VALUE.test(value)) return `the value of the field ${name}`;
  if (CONNECTION_SPECIFIC.has(name)) return `the connection-specific field ${name}`;
  if (name === "te" && value !== "trailers") return `te "${value}", expected "trailers"`;
  return undefined;
}

/** Checks the request's target (§8.3.1, and §8.5 for CONNECT). */
function validateTarget(
  pseudo: ReadonlyMap<string, string>,
  host: string | undefined,
): string | undefined {
  const method = pseudo.get(":method");
  const path = pseudo.get(":path");
  const authority = pseudo.get(":authority");
  if (!method) return "no :method";
  if (method === "CONNECT") {
    const isWhole = authority !== undefined && path === undefined && !pseudo.has(":scheme");
    return isWhole ? undefined : "CONNECT with other than :authority";
  }
  if (!pseudo.get(":scheme")) return "no :scheme";
  if (!path) return "no :path";
  if (!path.startsWith("/") && !(path === "*" && method === "OPTIONS")) return `:path "${path}"`;
  if (host === undefined || authority === undefined) return undefined;
  if (host.toLowerCase() !== authority.toLowerCase()) {
    return `the host "${host}" beside the :authority "${authority}"`;
  }
  return undefined;
}
