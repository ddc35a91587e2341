/** Checks the settings of `startStores()`, and derives each member's flags. */
import { join } from "node:path";
import { inspect } from "node:util";
import { isRecord, type OptionNames, unknownOptionMessage } from "@sagong/base";
import type { Flags } from "./member-process.ts";
import { StoresError, type StoresSettings } from "./stores.ts";

export interface MemberPlan {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly flags: Flags;
}

const SETTINGS: OptionNames<StoresSettings> = {
  members: true,
  electionTimeoutMs: true,
  delayMs: true,
  program: true,
  flags: true,
  onCrash: true,
};
const RANGES = {
  members: [1, 7],
  electionTimeoutMs: [50, 50_000],
  delayMs: [0, 60_000],
  timeoutMs: [0, 2_147_483_647],
} as const;

/** Plans one member for each two ports. Their folders are below `folder`. */
export function planMembers(
  folder: string,
  ports: readonly number[],
  peerHost: string = "127.0.0.1",
): readonly MemberPlan[] {
  const members = Array.from({ length: ports.length / 2 }, (_, i) => {
    const [clientPort = 0, peerPort = 0] = ports.slice(2 * i);
    return { name: `m${i + 1}`, clientPort, peerPort, peerUrl: `http://${peerHost}:${peerPort}` };
  });
  return members.map(({ name, clientPort, peerPort, peerUrl }) => ({
    name,
    clientPort,
    peerPort,
    flags: {
      name,
      "data-dir": join(folder, name),
      "listen-client-urls": `http://127.0.0.1:${clientPort}`,
      "advertise-client-urls": `http://127.0.0.1:${clientPort}`,
      "listen-peer-urls": `http://127.0.0.1:${peerPort}`,
      "initial-advertise-peer-urls": peerUrl,
      "initial-cluster": members.map((member) => `${member.name}=${member.peerUrl}`).join(","),
    },
  }));
}

/** Throws `StoresError` with the setting, its value and what was expected. */
export function checkSettings(settings: StoresSettings): void {
  if (!isRecord(settings)) refuse("settings", settings, "an object such as { members: 3 }");
  const unknown = unknownOptionMessage(settings, SETTINGS);
  if (unknown !== undefined) throw new StoresError(`Cannot start a store: ${unknown}`);
  const { members = 3, program, flags = {}, onCrash }: StoresSettings = settings;
  for (const name of ["members", "electionTimeoutMs", "delayMs"] as const) {
    if (settings[name] !== undefined) checkNumber(name, settings[name]);
  }
  const words = program === undefined ? ["sagong"] : [program].flat();
  if (!words[0] || words.some((word) => typeof word !== "string")) {
    refuse("program", program, 'a program such as "etcd", or a list of its words');
  }
  if (onCrash !== undefined && typeof onCrash !== "function") {
    refuse("onCrash", onCrash, "a function");
  }
  if (Array.isArray(flags) && flags.length > members) {
    refuse("flags", flags, `at most one object for each of the ${members} members`);
  }
  for (const one of [flags].flat()) checkFlags(one);
}

/** The user's flags for the member at `index`. */
export function flagsOf({ flags }: StoresSettings, index: number): Flags | undefined {
  return [flags].flat()[Array.isArray(flags) ? index : 0];
}

function checkFlags(flags: Flags): void {
  if (!isRecord(flags)) refuse("flags", flags, 'an object such as { "snapshot-count": 100 }');
  const own = { ...planMembers("", [0, 0])[0]?.flags, "election-timeout": 0, "config-file": "" };
  for (const [name, value] of Object.entries(flags)) {
    if (name === "election-timeout") refuse("the flag", name, "the option electionTimeoutMs");
    if (Object.hasOwn(own, name)) refuse("the flag", name, "one that startStores() does not set");
    if (!/^[a-z][\w-]*$/.test(name)) refuse("the flag", name, "a name without leading dashes");
    if (!["string", "number", "boolean"].includes(typeof value)) {
      refuse(`flags["${name}"]`, value, "a string, a number or a boolean");
    }
  }
}

export function checkNumber(name: keyof typeof RANGES, value: unknown): void {
  const [min, max] = RANGES[name];
  if (Number.isInteger(value) && Number(value) >= min && Number(value) <= max) return;
  refuse(name, value, `a whole number from ${min} to ${max}`);
}

function refuse(name: string, value: unknown, expected: string): never {
  throw new StoresError(`Cannot use ${name} ${inspect(value)}: expected ${expected}`);
}
