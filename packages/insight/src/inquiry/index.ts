/** Reads the objects that an explanation needs, from any API server. */
export { Inquiry, type SurveyResult } from "./inquiry.ts";
export type { InquirySession } from "./inquiry-session.ts";
export { isForeignServer } from "./is-foreign-server.ts";
