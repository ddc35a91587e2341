/** Ingresses and gateways. */
export type { IngressAddOns } from "./add-ons.ts";
export type { Reservation, ReservedPaths } from "./http/request-handler.ts";
export { HeadReader } from "./http1/head-reader.ts";
export { ChunkedDecoder } from "./http1/message/chunked-decoder.ts";
export { FieldScanner } from "./http1/message/field-lines.ts";
export { REQUEST_ROLES, RESPONSE_ROLES } from "./http1/message/field-roles.ts";
export { MessageError } from "./http1/message/message-error.ts";
export { parseRequestHead } from "./http1/message/request-head.ts";
export { type BodyEnd, parseResponseHead } from "./http1/message/response-head.ts";
export { INGRESS_DEFAULTS, type RunningIngress, startIngress } from "./start-ingress.ts";
