/** The value if it is a string, or else the empty string. For fields of unchecked JSON. */
export function stringOrEmpty(value: unknown): string {
  return typeof value === "string" ? value : "";
}
