/** Reads the objects that an explanation needs, from any API server. */
export { Inquiry } from "./inquiry.js";
export type { InquirySession } from "./inquiry-session.js";
