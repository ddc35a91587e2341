/** Converts amounts in compose files and Marathon apps to Kubernetes' format. */
const POWERS: Readonly<Record<string, number>> = { b: 0, k: 1, m: 2, g: 3, t: 4 };
const UNITS = ["", "Ki", "Mi", "Gi", "Ti"] as const;
const STEP = 1024;
export const MIB: number = STEP ** 2;

/**
 * Parses Docker's sizes (`512m`, `1.5GB`, `64MiB`), whose units are powers of 1024. Undefined if
 * the text is not a size.
 */
export function sizeQuantity(text: string): string | undefined {
  const bytes = sizeBytes(text);
  return bytes === undefined ? undefined : bytesQuantity(bytes);
}

/** Like `sizeQuantity()`, but returns a number. */
export function sizeBytes(text: string): number | undefined {
  const [, amount = "", unit = "b"] =
    /^\s*(\d+(?:\.\d+)?)\s*(?:([bkmgt])(?:i?b)?)?\s*$/i.exec(text) ?? [];
  if (amount === "") return undefined;
  return Math.round(Number(amount) * STEP ** (POWERS[unit.toLowerCase()] ?? 0));
}

/** Uses the largest unit that gives an integer. */
export function bytesQuantity(bytes: number): string {
  let [amount, power] = [bytes, 0];
  while (amount > 0 && amount % STEP === 0 && power < UNITS.length - 1) {
    amount /= STEP;
    power++;
  }
  return `${amount}${UNITS[power]}`;
}

/** For example `500m` for half a CPU. */
export function cpuQuantity(cpus: number): string {
  const milli = Math.max(1, Math.round(cpus * 1_000));
  return milli % 1_000 === 0 ? String(milli / 1_000) : `${milli}m`;
}
