/** The kinds of pages. The test of outages needs a case for each. */
export const PAGES = [
  "overview",
  "timeline",
  "table",
  "events",
  "object",
  "store",
  "key",
  "newKey",
] as const;
export type PageName = (typeof PAGES)[number];

/** The tabs of an object's page. */
export const OBJECT_TABS = ["summary", "logs", "changes", "events", "yaml", "terminal"] as const;
export type ObjectTab = (typeof OBJECT_TABS)[number];
