/** A Compose project as data, the edits that a user makes, and its files. */
import { mkdirSync, writeFileSync } from "node:fs";
import type { ProjectParts, World } from "./world.js";

export interface Service {
  readonly name: string;
  /** A service with a volume is a database. */
  readonly volume: string | undefined;
  readonly isBuilt: boolean;
}

export interface Project {
  readonly services: readonly Service[];
  readonly version: string;
  readonly key: string;
  readonly hasMigration: boolean;
  readonly isDumpBroken: boolean;
}

export interface Edit {
  readonly kind: (typeof EDITS)[number];
  /** Choose services, modulo their number. */
  readonly one: number;
  readonly other: number;
}

export const EDITS = [
  "env",
  "source",
  "add database",
  "add app",
  "remove",
  "rename",
  "swap volumes",
  "move volume",
  "rename volume",
  "toggle build",
  "toggle migration",
  "toggle dump",
] as const;

export const FIRST_PROJECT: Project = {
  services: [{ name: "db", volume: "v0", isBuilt: false }],
  version: "0",
  key: "key-0",
  hasMigration: false,
  isDumpBroken: false,
};

/** Days for which scheduled backups are kept. */
export const KEPT_DAYS = 2;
const SERVICES_MAX = 3;
const NAMES = ["db", "api", "pg", "web"];

/** `fresh` is a number that no earlier edit has had. */
export function applyEdit(project: Project, { kind, one, other }: Edit, fresh: number): Project {
  const { services } = project;
  const first = pick(services, one);
  const others = services.filter((service) => service !== first);
  const second = others.length > 0 ? pick(others, other) : undefined;
  const unused = NAMES.filter((name) => services.every((service) => service.name !== name));
  const name = pick(unused, other);
  const using = (...list: readonly Service[]): Project => ({ ...project, services: list });
  const rest = others.filter((service) => service !== second);
  const room = services.slice(0, SERVICES_MAX - 1);
  switch (kind) {
    case "env":
      return { ...project, key: `key-${fresh}` };
    case "source":
      return { ...project, version: String(fresh) };
    case "add database":
      return using(...room, { name, volume: `v${fresh}`, isBuilt: false });
    case "add app":
      return using(...room, { name, volume: undefined, isBuilt: true });
    case "remove":
      return second ? using(...others) : project;
    case "rename":
      return using({ ...first, name }, ...others);
    case "swap volumes":
      if (!second) return project;
      return using(
        { ...first, volume: second.volume },
        { ...second, volume: first.volume },
        ...rest,
      );
    case "move volume":
      return using(
        { ...first, volume: undefined },
        { ...(second ?? { ...first, name }), volume: first.volume },
        ...rest,
      );
    case "rename volume":
      return using({ ...first, volume: `v${fresh}` }, ...others);
    case "toggle build":
      return using({ ...first, isBuilt: !first.isBuilt }, ...others);
    case "toggle migration":
      return { ...project, hasMigration: !project.hasMigration };
    case "toggle dump":
      return { ...project, isDumpBroken: !project.isDumpBroken };
  }
}

export function pick<T>(list: readonly T[], number: number): T {
  const found = list[number % list.length];
  if (found === undefined) throw new Error("cannot pick from an empty list");
  return found;
}

export function volumesOf({ services }: Project): readonly string[] {
  return services.flatMap(({ volume }) => volume ?? []);
}

/** `crashing` names a service whose program ends with an error. */
export function writeProject(
  world: World,
  folder: string,
  project: Project,
  crashing?: string,
): void {
  const { parts } = world;
  const services: Record<string, object> = {};
  for (const service of project.services)
    services[service.name] = describeService(service, project, parts, service.name === crashing);
  const [first] = project.services;
  if (project.hasMigration && first) {
    services["migrate"] = { image: parts.image, command: ["true"] };
    const depends_on = { migrate: { condition: "service_completed_successfully" } };
    services[first.name] = { ...services[first.name], depends_on };
  }
  const environment = Object.fromEntries(parts.credentials.map((name) => [name, null]));
  const file = {
    name: world.project,
    "x-backup": { repository: parts.repository, keep: { daily: KEPT_DAYS }, environment },
    services,
    volumes: Object.fromEntries(volumesOf(project).map((name) => [name, {}])),
  };
  const variables = `${parts.variables}KEY=${project.key}\n`;
  mkdirSync(`${folder}/app`, { recursive: true });
  writeFileSync(`${folder}/compose.yaml`, JSON.stringify(file));
  for (const name of [".env", ".env.staging"]) writeFileSync(`${folder}/${name}`, variables);
  writeFileSync(`${folder}/app/Dockerfile`, `FROM ${parts.baseImage}\nCOPY version /\n`);
  writeFileSync(`${folder}/app/version`, project.version);
}

function describeService(
  { name, volume, isBuilt }: Service,
  { isDumpBroken }: Project,
  { image, dataPath, healthcheck }: ProjectParts,
  isCrashing: boolean,
): object {
  const common = {
    ...(isBuilt ? { build: "app" } : { image }),
    command: isCrashing ? ["false"] : ["report", volume === undefined ? "app" : "database"],
    environment: { SERVICE: name, KEY: "${KEY}" },
  };
  if (volume === undefined) return common;
  const dump = `${isDumpBroken ? "cat /missing" : "dump-rows"} | gzip`;
  const hooks = { dump, restore: "gunzip | load-rows" };
  return { ...common, volumes: [`${volume}:${dataPath}`], healthcheck, "x-backup": hooks };
}
