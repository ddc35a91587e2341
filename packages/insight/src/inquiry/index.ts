/** Reads the objects that an explanation needs, from any API server. */
export { Inquiry } from "./inquiry.ts";
export type { InquirySession } from "./inquiry-session.ts";
export { isForeignServer } from "./is-foreign-server.ts";
