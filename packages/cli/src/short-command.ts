/** Recognises the command lines that kv-main.ts and objects-main.ts can run. Pure. */

const NAMES = ["get", "put", "del", "txn", "endpoint", "snapshot"] as const;
export type ShortKvCommand = (typeof NAMES)[number];

export interface ShortCommand {
  readonly script: "kv" | "objects";
  readonly name: string;
}

/** The usual flags before a command, all of which take a value. */
const FLAG =
  /^(?:-w|--(?:endpoints|write-out|cacert|cert|key|user|password|(?:command|dial)-timeout))$/;

/** Undefined in case of doubt, because main.ts can run every command line. */
export function findShortCommand([first, ...args]: readonly string[]): ShortCommand | undefined {
  if (args.includes("--help") || args.includes("-h")) return undefined;
  if (first === "get" || first === "apply") return { script: "objects", name: first };
  if (first !== "kv") return undefined;
  let at = 0;
  while (FLAG.test(args[at]?.split("=", 1)[0] ?? "")) at += args[at]?.includes("=") ? 1 : 2;
  if (args[at] === "snapshot" && args[at + 1] !== "save") return undefined;
  const name = NAMES.find((one) => one === args[at]);
  return name && { script: "kv", name };
}
