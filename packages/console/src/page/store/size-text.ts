const UNITS = ["bytes", "kB", "MB", "GB", "TB"] as const;

/** Formats a size as etcdctl does, with powers of 1000: `612 bytes`, `1.3 MB`. */
export function sizeText(bytes: number): string {
  if (bytes === 1) return "1 byte";
  let [value, unit] = [bytes, 0];
  for (; value >= 1_000 && unit < UNITS.length - 1; unit++) value /= 1_000;
  return `${unit > 0 && value < 10 ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
}
