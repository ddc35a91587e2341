/**
 * Formats a double like Go's `%g`. Writes the shortest text that parses back to the same number,
 * and uses an exponent from one million upward.
 */
export function formatDouble(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (!Number.isFinite(value)) return value > 0 ? "+Inf" : "-Inf";
  const [digits = "", exponent = "0"] = value.toExponential().split("e");
  const power = Number(exponent);
  if (power >= -4 && power < 6) return formatPlainDouble(value);
  const size = String(Math.abs(power)).padStart(2, "0");
  return `${digits}e${power < 0 ? "-" : "+"}${size}`;
}

/** Formats without an exponent, with as many digits as needed. */
export function formatPlainDouble(value: number): string {
  if (Object.is(value, -0)) return "-0";
  const text = String(value);
  const [digits = "", exponent] = text.split("e");
  if (exponent === undefined) return text;
  const [whole = "", fraction = ""] = digits.replace("-", "").split(".");
  const power = Number(exponent);
  const plain =
    power < 0
      ? `0.${"0".repeat(-power - whole.length)}${whole}${fraction}`
      : `${whole}${fraction}${"0".repeat(power - fraction.length)}`;
  return value < 0 ? `-${plain}` : plain;
}
