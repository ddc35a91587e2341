/** A Compose project as data, the edits that a user makes, and its files. */
import { mkdirSync, writeFileSync } from "node:fs";
import type { ProjectParts, World } from "./world.ts";

export interface Service {
  readonly name: string;
  /** A service with a volume is a database. */
  readonly volume: string | undefined;
  /** The place that declares an anonymous volume. Its name follows that of the service. */
  readonly anonymous?: "image" | "file" | undefined;
  readonly isBuilt: boolean;
}

type Storage = Pick<Service, "volume" | "anonymous">;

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
export function applyEdit(project: Project, edit: Edit, fresh: number): Project {
  const edited = changeProject(project, edit, fresh);
  const services = edited.services.map((one) =>
    one.anonymous ? { ...one, volume: `${one.name}--data` } : one,
  );
  return { ...edited, services };
}

/** A volume whose name begins with `f` is a folder of the project. */
export function isFolder(volume: string): boolean {
  return volume.startsWith("f");
}

function newStorage(choice: number, fresh: number): Storage {
  const kind = pick(["f", "v", "v", "image", "file", "f"] as const, choice);
  return kind === "image" || kind === "file"
    ? { volume: "", anonymous: kind }
    : { volume: `${kind}${fresh}`, anonymous: undefined };
}

const storageOf = ({ volume, anonymous }: Storage): Storage => ({ volume, anonymous });

function changeProject(project: Project, { kind, one, other }: Edit, fresh: number): Project {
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
      return using(...room, { name, ...newStorage(one, fresh), isBuilt: false });
    case "add app":
      return using(...room, { name, volume: undefined, isBuilt: true });
    case "remove":
      return second ? using(...others) : project;
    case "rename":
      return using({ ...first, name }, ...others);
    case "swap volumes":
      if (!second) return project;
      return using({ ...first, ...storageOf(second) }, { ...second, ...storageOf(first) }, ...rest);
    case "move volume":
      return using(
        { ...first, volume: undefined, anonymous: undefined },
        { ...(second ?? { ...first, name }), ...storageOf(first) },
        ...rest,
      );
    case "rename volume":
      return using({ ...first, ...newStorage(other, fresh) }, ...others);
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
  const named = volumesOf(project).filter((name) => name.startsWith("v"));
  const file = {
    name: world.project,
    "x-backup": { repository: parts.repository, keep: { daily: KEPT_DAYS }, environment },
    services,
    volumes: Object.fromEntries(named.map((name) => [name, {}])),
  };
  // A new value in `.env` comes with a new password for the backups.
  const suffix = parts.changesPassword ? project.key : "";
  const credentials = parts.variables.replace(/^RESTIC_PASSWORD=\w+/m, `$&${suffix}`);
  const variables = `${credentials}KEY=${project.key}\n`;
  for (const [context, line] of [
    ["app", ""],
    ["stateful", `VOLUME ${parts.dataPath}\n`],
  ]) {
    const dockerfile = `FROM ${parts.baseImage}\nCOPY version /\n${line}`;
    mkdirSync(`${folder}/${context}`, { recursive: true });
    writeFileSync(`${folder}/${context}/Dockerfile`, dockerfile);
    writeFileSync(`${folder}/${context}/version`, project.version);
  }
  writeFileSync(`${folder}/compose.yaml`, JSON.stringify(file));
  for (const name of [".env", ".env.staging"]) writeFileSync(`${folder}/${name}`, variables);
}

function describeService(
  { name, volume, anonymous, isBuilt }: Service,
  { isDumpBroken }: Project,
  { image, statefulImage, dataPath, healthcheck }: ProjectParts,
  isCrashing: boolean,
): object {
  const source =
    anonymous === "image" ? { build: "stateful", image: statefulImage } : { build: "app", image };
  const common = {
    ...(isBuilt ? { build: source.build } : { image: source.image }),
    command: isCrashing ? ["false"] : ["report", volume === undefined ? "app" : "database"],
    environment: { SERVICE: name, KEY: "${KEY}" },
  };
  if (volume === undefined) return common;
  const dump = `${isDumpBroken ? "cat /missing" : "dump-rows"} | gzip`;
  const hooks = { dump, restore: "gunzip | load-rows" };
  const mount = anonymous ? dataPath : `${isFolder(volume) ? "./" : ""}${volume}:${dataPath}`;
  const volumes = anonymous === "image" ? [] : [mount];
  return { ...common, volumes, healthcheck, "x-backup": hooks };
}
