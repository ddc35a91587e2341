/** Values in the query of a URL. */

/** The part of URLSearchParams that is used here. */
export interface Query {
  get(name: string): string | null;
}

/** Parses a boolean like apimachinery: every value except "false" and "0" is true. */
export function parseQueryBoolean(value: string | null): boolean {
  return value !== null && value.toLowerCase() !== "false" && value !== "0";
}
