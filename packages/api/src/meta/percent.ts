/**
 * Resolves a percentage such as `25%` of `total`. A number is returned unchanged. The rounding
 * direction depends on the field.
 */
export function resolvePercent(
  value: string | number | undefined,
  total: number,
  rounding: "up" | "down",
): number {
  if (value === undefined) return 0;
  if (typeof value === "number") return value;
  const match = /^(\d+)%$/.exec(value);
  if (!match) return Number(value) || 0;
  const exact = (Number(match[1]) * total) / 100;
  return rounding === "up" ? Math.ceil(exact) : Math.floor(exact);
}
