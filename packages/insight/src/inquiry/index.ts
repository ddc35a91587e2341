/** Reads the objects that an explanation needs, from any API server. */
export { Inquiry, type SurveyResult } from "./inquiry.js";
export type { InquirySession } from "./inquiry-session.js";
export { isForeignServer } from "./is-foreign-server.js";
