/**
 * Finds fields that contradict each other, and spellings that the specification forbids. Compose
 * refuses such a project. Sagong runs it with a warning, unless the project could never start.
 * Pure.
 */
import { Fields, unexpectedValueError } from "../source/fields.ts";
import { sizeQuantity } from "../source/quantities.ts";
import type { Remarks } from "../source/remarks.ts";
import { asMap, type SourceMap } from "../source/source-tree.ts";
import { entriesOf } from "./canonical-service.ts";

interface ProjectSections {
  readonly services: SourceMap;
  readonly volumes: SourceMap;
  readonly configs: SourceMap;
  readonly secrets: SourceMap;
}

const DATA_SOURCES = ["file", "environment", "content", "external", "driver"];

export function checkConsistency(project: ProjectSections, remarks: Remarks): void {
  const each = (part: keyof ProjectSections): readonly (readonly [string, Fields])[] => {
    const entries = new Fields(project[part], part, remarks);
    return entries.keys.map((name) => [name, entries.fields(name)]);
  };
  const services = new Map(each("services"));
  for (const service of services.values()) {
    checkService(service);
    checkLimits(service);
    checkSpellings(service);
  }
  for (const [, volume] of each("volumes")) {
    const other = ["driver", "driver_opts", "labels"].find((key) => volume.keys.includes(key));
    if (other !== undefined && volume.tree("external") === "true")
      warnComposeRejects(volume, other, "is set for an external volume");
  }
  for (const [, data] of [...each("configs"), ...each("secrets")]) {
    if (data.tree("file") !== undefined && (data.tree("environment") ?? data.tree("content")))
      warnComposeRejects(data, "file", "is set together with environment or content");
    if (!DATA_SOURCES.some((key) => data.keys.includes(key)))
      warnComposeRejects(data, "file", "is missing, and nothing else gives a content");
  }
  checkCycles(services);
}

function warnComposeRejects(fields: Fields, key: string, what: string): void {
  fields.remarks.addWarning(fields.at(key), `${what}, which Compose refuses`);
}

function checkService(service: Fields): void {
  if (service.text("network_mode") && service.fields("networks").keys.length > 0)
    warnComposeRejects(service, "network_mode", "is set together with networks");
  const [scale, replicas] = [
    service.integer("scale"),
    service.fields("deploy").integer("replicas"),
  ];
  if (scale !== undefined && replicas !== undefined && scale !== replicas)
    warnComposeRejects(service, "scale", `is ${scale} while deploy.replicas is ${replicas}`);
  if (service.text("container_name") && (scale ?? replicas ?? 1) > 1)
    warnComposeRejects(
      service,
      "container_name",
      `is one name for ${scale ?? replicas} containers`,
    );
  const volumes = Object.values(asMap(service.tree("volumes")));
  const targets = new Set(volumes.map((volume) => asMap(volume)["target"]));
  for (const text of new Set(service.texts("tmpfs"))) {
    const [target] = text.split(":", 1);
    if (targets.has(target)) warnComposeRejects(service, "tmpfs", `mounts ${target} a second time`);
    targets.add(target);
  }
}

/** Fields for which Compose requires a list and refuses a single string. */
const LISTS = ["cap_add", "cap_drop", "expose", "links", "profiles"];
/** Lists in which Compose also refuses a repeated item. */
const UNIQUE_LISTS = [
  "device_cgroup_rules",
  "external_links",
  "group_add",
  "security_opt",
  "volumes_from",
];

function checkSpellings(service: Fields): void {
  for (const key of [...LISTS, ...UNIQUE_LISTS]) {
    if (typeof service.tree(key) === "string")
      warnComposeRejects(service, key, "is a text instead of a list");
  }
  for (const key of UNIQUE_LISTS) {
    const repeated = service.texts(key).find((text, at, all) => all.indexOf(text) !== at);
    if (repeated !== undefined) warnComposeRejects(service, key, `has ${repeated} twice`);
  }
  if (service.text("container_name")?.length === 1)
    warnComposeRejects(service, "container_name", "has only one character");
  const needed = service.fields("depends_on");
  for (const name of needed.keys) {
    if (needed.fields(name).text("condition") === undefined)
      warnComposeRejects(needed, name, "has no condition");
  }
  for (const port of entriesOf(service, "ports")) {
    if (port.text("host_ip") === "localhost")
      warnComposeRejects(port, "host_ip", "is a name instead of an address");
  }
  for (const volume of entriesOf(service, "volumes")) {
    if (volume.text("type") === "bind" && volume.text("source") === undefined)
      warnComposeRejects(volume, "source", "is missing");
  }
}

/** Pairs each service field with its equivalent below `deploy.resources`. */
const LIMITS = [
  { key: "cpus", group: "limits", name: "cpus", read: Number },
  { key: "pids_limit", group: "limits", name: "pids", read: Number },
  { key: "mem_limit", group: "limits", name: "memory", read: sizeQuantity },
  { key: "mem_reservation", group: "reservations", name: "memory", read: sizeQuantity },
] as const;

function checkLimits(service: Fields): void {
  const resources = service.fields("deploy").fields("resources");
  for (const { key, group, name, read } of LIMITS) {
    const own = service.text(key);
    if (!own || Number(own) === 0 || resources.tree(group) === undefined) continue;
    const other = resources.fields(group).text(name);
    if (read(own) !== read(other ?? "0"))
      warnComposeRejects(
        service,
        key,
        `is ${own} while deploy.resources.${group}.${name} is ${other ?? "missing"}`,
      );
  }
}

function checkCycles(services: ReadonlyMap<string, Fields>): void {
  const finished = new Set<string>();
  const visit = (name: string, waiting: readonly string[]): void => {
    const service = services.get(name);
    if (!service || finished.has(name)) return;
    const chain = [...waiting, name];
    for (const next of service.fields("depends_on").keys) {
      if (chain.includes(next)) {
        const cycle = [...chain.slice(chain.indexOf(next)), next].join(" → ");
        throw unexpectedValueError(
          service.at("depends_on"),
          next,
          `no cycle of dependencies: ${cycle}`,
        );
      }
      visit(next, chain);
    }
    finished.add(name);
  };
  for (const name of services.keys()) visit(name, []);
}
