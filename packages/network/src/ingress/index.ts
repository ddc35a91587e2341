/** Ingresses and gateways. */
export { HeadReader } from "./http1/head-reader.js";
export { ChunkedDecoder } from "./http1/message/chunked-decoder.js";
export { FieldScanner } from "./http1/message/field-lines.js";
export { REQUEST_ROLES, RESPONSE_ROLES } from "./http1/message/field-roles.js";
export { MessageError } from "./http1/message/message-error.js";
export { parseRequestHead } from "./http1/message/request-head.js";
export { type BodyEnd, parseResponseHead } from "./http1/message/response-head.js";
export { INGRESS_DEFAULTS, type RunningIngress, startIngress } from "./start-ingress.js";
