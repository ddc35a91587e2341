/**
 * Converts our model of a project and the output of `docker-compose config` to flat maps from field
 * to text. Values with the same meaning get the same spelling. Pure.
 */
import { posix } from "node:path";
import { parseDurationMs } from "@sagong/base";
import type { ImportResult } from "@sagong/compose";

export type FlatModel = ReadonlyMap<string, string>;

type Json = Readonly<Record<string, unknown>>;

const PARTS = ["volumes", "networks", "configs", "secrets"] as const;
/** Lists whose order has no meaning, with the fields that identify an entry. */
const SETS: Readonly<Record<string, readonly string[]>> = {
  configs: ["target", "source"],
  ports: ["host_ip", "published", "target", "protocol"],
  secrets: ["target", "source"],
  volumes: ["target"],
};

/** Variables and build arguments come from the workloads, so that their conversion is compared, too. */
export function ourFlatModel({ model, workloads }: ImportResult): FlatModel {
  const services = mapValues(objectOf(model?.services), (tree, name) => {
    const service = objectOf(tree);
    const workload = workloads.find(({ sourceName }) => sourceName === name);
    const environment = Object.fromEntries([
      ...(workload?.variableSets ?? []).flatMap(({ entries = {} }) => Object.entries(entries)),
      ...(workload?.variables ?? []).map((one) => [one.name, one.value]),
    ]);
    const lists = mapValues(SETS, (_fields, key) => Object.values(objectOf(service[key])));
    const args = Object.fromEntries(
      workload?.build?.args.map((one) => [one.name, one.value]) ?? [],
    );
    const build = workload?.build && { ...objectOf(service["build"]), args };
    return { ...service, ...lists, env_file: null, ...(workload ? { environment, build } : {}) };
  });
  const parts = PARTS.map((part) => [
    part,
    mapValues(objectOf(model?.[part]), (tree, key) => {
      const entry = objectOf(tree);
      const old = entry["external"];
      const isOld = typeof old === "object" && old !== null;
      const isExternal = isOld || old === "true";
      const name = objectOf(old)["name"] ?? (isExternal ? key : `${model?.name}_${key}`);
      // Compose does not print content that comes from a variable.
      const hidden = entry["environment"] === undefined ? {} : { content: null };
      return { name, ...entry, ...hidden, external: isExternal, labels: pairsOf(entry["labels"]) };
    }),
  ]);
  return flatModel({ name: model?.name, services, ...Object.fromEntries(parts) });
}

/** Compose prints each dollar sign twice. */
export function theirFlatModel(output: string): FlatModel {
  return flatModel(objectOf(JSON.parse(output.replaceAll("$$", "$"))));
}

function flatModel(project: Json): FlatModel {
  const flat = new Map([["name", String(project["name"])]]);
  const services = mapValues(objectOf(project["services"]), (one) =>
    comparableService(objectOf(one)),
  );
  addFields(flat, "services", services);
  for (const part of PARTS) {
    for (const [key, entry] of Object.entries(objectOf(project[part]))) {
      // Compose adds the default network. Sagong does not use the address ranges of `ipam`.
      const isImplied = objectOf(entry)["name"] === `${flat.get("name")}_default`;
      const name = part === "networks" && isImplied ? { name: null } : {};
      addFields(flat, `${part}.${key}`, { ...objectOf(entry), ...name, ipam: null });
    }
  }
  return flat;
}

function comparableService(service: Json): Json {
  const networks = objectOf(service["networks"]);
  const isInDefault = Object.keys(networks).length === 0 && !service["network_mode"];
  const present = (entry: unknown): Json => ({ present: true, ...objectOf(entry) });
  const deploy = objectOf(service["deploy"]);
  const lists = mapValues(SETS, (fields, key) => {
    const entries = listOf(service[key]).map((one) => comparableEntry(key, objectOf(one)));
    return Object.fromEntries(
      entries.map((one) => [fields.map((field) => one[field]).join(), one]),
    );
  });
  return {
    ...present(service),
    ...lists,
    build: service["build"] ? comparableBuild(objectOf(service["build"])) : null,
    command: service["command"] ? JSON.stringify(service["command"]) : null,
    depends_on: mapValues(objectOf(service["depends_on"]), (one) => ({
      condition: "service_started",
      required: true,
      ...objectOf(one),
    })),
    deploy: { ...deploy, replicas: null },
    devices: listOf(service["devices"]).map(comparableDevice),
    entrypoint: service["entrypoint"] ? JSON.stringify(service["entrypoint"]) : null,
    extra_hosts: hostsOf(service["extra_hosts"]),
    gpus: service["gpus"] === "all" ? [{ count: "all" }] : service["gpus"],
    label_file: null,
    networks: mapValues(isInDefault ? { default: null } : networks, present),
    pull_policy: service["pull_policy"] === "if_not_present" ? "missing" : service["pull_policy"],
    scale: `${Number(deploy["replicas"] ?? service["scale"] ?? 1)} replicas`,
  };
}

function comparableEntry(key: string, given: Json): Json {
  const entry: Json = { ...given, at: null, in_project: null };
  const { source, type, published, host_ip: host } = entry;
  if (key === "secrets") return { target: `/run/secrets/${String(source)}`, ...entry };
  if (key === "ports")
    return {
      mode: "ingress",
      protocol: "tcp",
      ...entry,
      published: published === "0" ? "" : published,
      host_ip: host === "0.0.0.0" ? "" : host,
    };
  if (key !== "volumes" || type !== "bind") return entry;
  const bind = { create_host_path: true, ...objectOf(entry["bind"]) };
  return { ...entry, source: posix.resolve(String(source)), bind };
}

function comparableBuild(build: Json): Json {
  const secrets = listOf(build["secrets"]).map((one) =>
    typeof one === "string" ? { source: one } : one,
  );
  return {
    ...(build["dockerfile_inline"] === undefined ? { dockerfile: "Dockerfile" } : {}),
    ...build,
    context: String(build["context"]).replace(/(?<=.)\/$/, ""),
    extra_hosts: hostsOf(build["extra_hosts"]),
    secrets,
    ssh: Object.keys(pairsOf(build["ssh"])).toSorted(),
  };
}

function comparableDevice(device: unknown): unknown {
  if (typeof device !== "string") return device;
  const [source, target = source, permissions = "rwm"] = device.split(":");
  return { source, target, permissions };
}

function hostsOf(hosts: unknown): readonly string[] {
  const lines = Array.isArray(hosts)
    ? hosts.map(String)
    : Object.entries(objectOf(hosts)).flatMap(([name, addresses]) =>
        listOf(addresses).map((address) => `${name}=${String(address).replaceAll(/[[\]]/g, "")}`),
      );
  return [...new Set(lines)].toSorted();
}

/** Maps whose keys the user chooses. Their values are compared exactly, even if they are empty. */
const FREE_TEXT = /\.(?:annotations|args|environment|labels|sysctls)$/;
/**
 * Lists in which duplicate entries have no effect. For some of them, Compose also accepts a string.
 */
const UNIQUE_TEXTS =
  /\.(?:aliases|cap_add|cap_drop|dns|dns_opt|dns_search|expose|ignore|include|links|profiles|tags|tmpfs)$/;
const SIZE = /\.(?:mem_limit|mem_reservation|memswap_limit|memory|shm_size|size|rate)$/;
const DURATION = /\.(?:delay|interval|monitor|start_interval|\w+_period|timeout|window)$/;

function addFields(flat: Map<string, string>, path: string, value: unknown): void {
  if (value === null || value === undefined) return;
  if (FREE_TEXT.test(path) && typeof value === "object") {
    for (const [name, text] of Object.entries(pairsOf(value)))
      if (name !== "" && (text ?? emptyValueAt(path)) !== undefined)
        flat.set(`${path}.${name}`, textOf(text ?? ""));
  } else if (UNIQUE_TEXTS.test(path) && (Array.isArray(value) || typeof value === "string")) {
    const texts = [...new Set(listOf(value).map(String))];
    if (texts.length > 0) flat.set(path, JSON.stringify(texts));
  } else if (typeof value === "object") {
    for (const [key, inner] of Object.entries(value))
      if (!key.startsWith("x-") || path === "services") addFields(flat, `${path}.${key}`, inner);
  } else {
    const text = comparableScalar(path, textOf(value));
    // Compose omits most fields with these values.
    if (!["", "false", "0"].includes(text)) flat.set(path, text);
  }
}

/** A label without a value is empty. A variable without a value is not set. */
function emptyValueAt(path: string): string | undefined {
  return /\.(?:args|environment)$/.test(path) ? undefined : "";
}

function comparableScalar(path: string, text: string): string {
  if (/\.(?:command|test)\.\d+$/.test(path)) return `"${text}"`;
  const [, amount, unit = ""] = /^([\d.]+) ?([kmgt]?)i?b?$/i.exec(text) ?? [];
  if (SIZE.test(path) && amount !== undefined)
    return String(Math.trunc(Number(amount) * 1024 ** " kmgt".indexOf(unit.toLowerCase() || " ")));
  if (DURATION.test(path)) return String(parseDurationMs(text) ?? text);
  if (/\.(?:configs|secrets)\..*\.mode$/.test(path)) return text.replace(/^0o?/, "");
  if (path.endsWith(".tmpfs.mode") && /^0\d/.test(text)) return String(Number.parseInt(text, 8));
  if (path.endsWith(".cpus")) return Number(text).toFixed(4).replace("0.0000", "0");
  if (path.endsWith(".count")) return text === "all" ? "-1" : text;
  if (/\.(?:init|privileged|read_only|stdin_open|tty)$/.test(path))
    return String(/^(?:true|yes|on|y)$/i.test(text));
  return text;
}

function pairsOf(value: unknown): Json {
  if (!Array.isArray(value)) return objectOf(value);
  return Object.fromEntries(
    value.map((item) => {
      const [name, ...rest] = String(item).split("=");
      return [name, rest.join("=")];
    }),
  );
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

function objectOf(value: unknown): Json {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

function listOf(value: unknown): readonly unknown[] {
  return [value ?? []].flat();
}

function mapValues<T>(
  map: Readonly<Record<string, T>>,
  change: (value: T, key: string) => unknown,
): Json {
  return Object.fromEntries(Object.entries(map).map(([key, value]) => [key, change(value, key)]));
}
