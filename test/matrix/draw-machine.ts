/** Draws a machine by seed: a row of the matrix, and the quirks that other people's machines have. Pure. */
import { randomBelow, seededRandom } from "@sagong/base";
import { DIMENSIONS, nameOf, type Row } from "./rows.ts";

/** The first value of each quirk is the usual one. */
export const QUIRKS = {
  shell: ["sh", "bash", "zsh", "fish"],
  path: ["plain", "spaces", "brackets", "korean", "long"],
  home: ["usual", "unset", "no-passwd", "read-only", "absent"],
  ipv6: ["on", "off"],
  mtu: ["1500", "1280", "1200", "9000"],
  encrypt: ["no", "yes"],
  memory: ["all", "2000", "1000", "512", "192"],
  cpu: ["all", "1500"],
  files: ["many", "4096", "1024", "256", "64"],
  missing: [
    "nothing",
    "ip",
    "nft",
    "iptables",
    "cni",
    "runc",
    "perl",
    "unshare",
    "newuidmap",
    "slirp4netns",
    "wg",
  ],
} as const;

export type Quirks = { readonly [Name in keyof typeof QUIRKS]: (typeof QUIRKS)[Name][number] };

export interface DrawnMachine {
  readonly row: Row;
  readonly quirks: Quirks;
}

/** Each quirk keeps its usual value this often, because one refusal hides all other quirks. */
const USUAL_PERCENT = 40;

export function drawMachine(seed: number): DrawnMachine {
  const random = seededRandom(seed);
  const pick = (values: readonly string[]): unknown => values[randomBelow(random, values.length)];
  const pickQuirk = (values: readonly string[]): unknown =>
    randomBelow(random, 100) < USUAL_PERCENT ? values[0] : pick(values.slice(1));
  // The loops set each field to one of its values.
  const row = mapValues(DIMENSIONS, pick) as Row;
  const quirks = mapValues(QUIRKS, pickQuirk) as Quirks;
  // Only `sagong init` encrypts, which needs root and pod networks.
  const canEncrypt = row.user === "root" && row.network === "pods";
  const encrypt = canEncrypt ? quirks.encrypt : "no";
  // The program that delays the link to a far registry drops jumbo frames.
  const mtu = row.registry === "far" && quirks.mtu === "9000" ? "1500" : quirks.mtu;
  return { row, quirks: { ...quirks, encrypt, mtu } };
}

/** The row's name and the unusual quirks, such as `26,debian,root,pods,open,near ipv6=off`. */
export function describeMachine({ row, quirks }: DrawnMachine): string {
  const usual = mapValues(QUIRKS, (values) => values[0]);
  const unusual = Object.entries(quirks).filter(([name, value]) => value !== usual[name]);
  return [nameOf(row), ...unusual.map((pair) => pair.join("="))].join(" ");
}

function mapValues(
  table: Readonly<Record<string, readonly string[]>>,
  choose: (values: readonly string[]) => unknown,
): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(table).map(([name, values]) => [name, choose(values)]));
}
