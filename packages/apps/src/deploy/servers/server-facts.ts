/** Reads the output of the script that inspects a server. Pure. */
import { isRecord } from "@sagong/base";
import { type Kubeconfig, loadKubeconfig } from "@sagong/client/rest";

export interface ServerFacts {
  readonly system: string;
  /** Processor, as in `process.arch` if Sagong supports it. */
  readonly arch: string;
  readonly hostname: string;
  /** Equal for two destinations that lead to the same machine. */
  readonly identity: string;
  readonly addresses: readonly string[];
  readonly hasSystemd: boolean;
  readonly hasApt: boolean;
  /** Debian's names of the packages that the server lacks. */
  readonly missing: readonly string[];
  /** Missing packages that only encryption or some builds of Node need. */
  readonly optional: readonly string[];
  readonly disks: readonly { readonly folder: string; readonly freeBytes: number }[];
  /** TCP ports at which programs listen. */
  readonly ports: readonly number[];
  /** Version of the installed Sagong. */
  readonly version: string | undefined;
  readonly dataDir: string;
  /** The service's flags about ports, encryption and host processes. Undefined without a service. */
  readonly serviceFlags: string | undefined;
  readonly isRunning: boolean;
  /** Undefined if the server has no data of a control plane. */
  readonly machine: ServerMachine | undefined;
  /** The members of the store, as this server saw them last. */
  readonly members: readonly { readonly name: string; readonly address: string }[];
  /** The server's own firewall, if a known one is on. */
  readonly firewall: "firewalld" | "ufw" | undefined;
}

export interface ServerMachine {
  readonly name: string;
  readonly address: string;
  /** Whether it has been ready at least once. */
  readonly hasStarted: boolean;
  readonly access: Kubeconfig | undefined;
}

export const SECURE_FLAGS: readonly string[] = ["--firewall", "--encrypt"];

const PROCESSORS: Readonly<Record<string, string>> = { x86_64: "x64", aarch64: "arm64" };

/** Ignores other lines, which the server's login scripts may print. */
export function parseServerFacts(output: string): ServerFacts {
  const lines = output.split("\n");
  const all = (name: string): readonly string[] =>
    lines
      .filter((line) => line.startsWith(`${name}=`))
      .map((line) => line.slice(name.length + 1).trim());
  const one = (name: string): string | undefined => all(name).at(-1);
  const processor = one("processor") ?? "";
  return {
    system: one("system") ?? "unknown",
    arch: PROCESSORS[processor] ?? processor,
    hostname: one("hostname") ?? "",
    identity: ["boot", "hostname", "addresses"].map(one).join(" "),
    addresses: one("addresses")?.match(/\S+/g) ?? [],
    hasSystemd: one("systemd") === "yes",
    hasApt: one("apt") === "yes",
    missing: all("missing"),
    optional: all("optional"),
    disks: all("free").flatMap((line) => {
      const [, kib, folder] = /^(-?\d+) (.+)/.exec(line) ?? [];
      return folder === undefined ? [] : [{ folder, freeBytes: Number(kib) * 1024 }];
    }),
    ports: all("port").map((hex) => Number.parseInt(hex, 16)),
    version: /^sagong (\S+)/.exec(one("version") ?? "")?.[1],
    dataDir: one("data") ?? "",
    serviceFlags: one("command"),
    isRunning: Number(one("pid")) > 0,
    machine: parseMachine(one("record"), one("kubeconfig")),
    members: parseMembers(one("identity")),
    firewall: (["firewalld", "ufw"] as const).find((name) => name === one("firewall")),
  };
}

export function secureFlagsOf({ serviceFlags }: ServerFacts): readonly string[] {
  return SECURE_FLAGS.filter((flag) => serviceFlags?.includes(flag));
}

/** A member that never started has no name. */
function parseMembers(identity: string | undefined): ServerFacts["members"] {
  const value: unknown = identity === undefined ? undefined : JSON.parse(identity);
  const members: unknown = isRecord(value) ? value["members"] : undefined;
  return (Array.isArray(members) ? members : []).flatMap((member: unknown) => {
    const { name, peerUrls } = isRecord(member) ? member : {};
    const address = /\/\/\[?([\da-f.:]+?)\]?:\d+$/.exec(String(peerUrls))?.[1];
    return typeof name === "string" && name !== "" && address ? { name, address } : [];
  });
}

function parseMachine(
  record: string | undefined,
  kubeconfig: string | undefined,
): ServerMachine | undefined {
  const value: unknown = record === undefined ? undefined : JSON.parse(record);
  if (!isRecord(value) || !isRecord(value["machine"])) return undefined;
  const { name, address, standing } = value["machine"];
  if (standing === "joining") return undefined; // The cluster does not know this machine yet.
  const path = "the server's kubeconfig";
  const readFile = (file: string): string => {
    // The server must not make this computer read one of its own files.
    if (file !== path) throw new Error(`expected embedded certificates, found the file ${file}`);
    return Buffer.from(kubeconfig ?? "", "base64").toString("utf8");
  };
  return {
    name: String(name),
    address: String(address),
    hasStarted: standing === "member" && value["hasRun"] === true,
    access:
      kubeconfig === undefined
        ? undefined
        : loadKubeconfig({ path, readFile, context: "sagong", isUntrusted: true }),
  };
}
