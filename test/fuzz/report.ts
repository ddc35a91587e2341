/** Texts of findings and results. */
import type { Finding, RunResult } from "./run-target.ts";

const SHOWN_BYTES = 400;

export function findingText(name: string, { message, seed, input }: Finding): string {
  const shown = Buffer.from(input.subarray(0, SHOWN_BYTES))
    .toString("latin1")
    .replaceAll(/[^ -[\]-~]/g, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`);
  return [
    `${name} ${message}`,
    `  input (${input.length} bytes): ${shown}${input.length > SHOWN_BYTES ? "…" : ""}`,
    `  repeat: npm run fuzz -- ${name} --seed ${seed} --cases 1`,
  ].join("\n");
}

export const HEADING: string = row("target", [
  "cases",
  "accepted",
  "compared",
  "wall min",
  "CPU min",
  "findings",
]);

export function resultRow(name: string, result: RunResult): string {
  const { cases, accepted, compared, wallMs, cpuMs, findings } = result;
  const minutes = (ms: number): string => (Math.floor(ms / 600) / 100).toFixed(2);
  const share = `${Math.floor((100 * accepted) / Math.max(1, cases))} %`;
  return row(name, [cases, share, compared, minutes(wallMs), minutes(cpuMs), findings.length]);
}

function row(name: string, cells: readonly (string | number)[]): string {
  return name.padEnd(20) + cells.map((cell) => String(cell).padStart(10)).join("");
}
