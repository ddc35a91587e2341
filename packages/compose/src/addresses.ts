/**
 * Determines the ports through which workloads reach each other. Services need ports, but the
 * imported files often do not name them. Therefore ports are also taken from references in other
 * workloads (`redis:6379`) and from a list of well-known images. Pure.
 */
import { decodeUtf8 } from "@sagong/base";
import type { Remarks } from "./source/remarks.js";
import type { Variable, Workload, WorkloadPort } from "./workload.js";

/** Ports of official images, by the last part of their names. */
const IMAGE_PORTS: Readonly<Record<string, number>> = {
  caddy: 80,
  cassandra: 9042,
  couchdb: 5984,
  elasticsearch: 9200,
  httpd: 80,
  influxdb: 8086,
  mailhog: 1025,
  mariadb: 3306,
  memcached: 11_211,
  minio: 9000,
  mongo: 27_017,
  mysql: 3306,
  nats: 4222,
  neo4j: 7687,
  nginx: 80,
  postgis: 5432,
  postgres: 5432,
  rabbitmq: 5672,
  redis: 6379,
  traefik: 80,
  valkey: 6379,
  zookeeper: 2181,
};
/**
 * Maximum length of a text that is searched for references. Longer texts are data, not
 * configuration.
 */
const MAX_SEARCHED = 100_000;

export function withAddresses(
  workloads: readonly Workload[],
  remarks: Remarks,
): readonly Workload[] {
  const asked = askedPorts(workloads);
  const renamed = workloads.filter(({ name, sourceName }) => name !== sourceName);
  for (const { path, name, sourceName } of renamed) {
    remarks.note(path, `is named ${name}: ${sourceName} is not a valid host name`);
  }
  return workloads.map((workload) => {
    const { name, sourceName, ports, isAddressed } = workload;
    const others = [name, sourceName, ...workload.otherNames].flatMap((one) => [
      ...(asked.get(one)?.values() ?? []),
    ]);
    const image = /([^/:@]+)(?:[:@].*)?$/.exec(workload.container.image ?? "")?.[1] ?? "";
    const usual = Object.hasOwn(IMAGE_PORTS, image) ? IMAGE_PORTS[image] : undefined;
    const known = new Set(ports.map(({ number }) => number));
    const routed = workload.routes.map(({ port }) => port);
    const more = [...new Set([...routed, ...others, ...(usual === undefined ? [] : [usual])])]
      .filter((number) => !known.has(number))
      .map((number): WorkloadPort => ({ number, protocol: "TCP", isPublic: false }));
    const isCalled = isAddressed || asked.has(sourceName) || asked.has(name);
    return {
      ...withNewNames(workload, renamed),
      ports: workload.runs === "once" ? ports : [...ports, ...more],
      isAddressed: isCalled,
    };
  });
}

/** Finds the ports in references to other workloads, keyed by the name in the reference. */
function askedPorts(workloads: readonly Workload[]): ReadonlyMap<string, ReadonlySet<number>> {
  const found = new Map<string, Set<number>>();
  for (const workload of workloads) {
    for (const text of textsOf(workload)) {
      for (const [, name = "", port = ""] of text.matchAll(
        /(?<![\w.:-])([a-z][\w-]*):(\d{2,5})(?![\w.:])/gi,
      )) {
        const ports = found.get(name) ?? new Set<number>();
        found.set(
          name,
          Number(port) > 0 && Number(port) < 65_536 ? ports.add(Number(port)) : ports,
        );
      }
    }
  }
  return found;
}

function textsOf({ container, variables, variableSets, mounts }: Workload): readonly string[] {
  const sets = [
    ...variableSets,
    ...mounts.flatMap(({ storage }) => (storage.kind === "data" ? [storage.set] : [])),
  ];
  return [
    ...(container.command ?? []),
    ...(container.args ?? []),
    ...variables.map(({ value = "" }) => value),
    ...sets.flatMap(({ entries = {} }) =>
      Object.values(entries)
        .filter((entry) => entry.length <= MAX_SEARCHED)
        .map((entry) => (typeof entry === "string" ? entry : decodeUtf8(entry))),
    ),
  ];
}

/** Updates a workload's variables and commands where they refer to renamed workloads. */
function withNewNames(workload: Workload, renamed: readonly Workload[]): Workload {
  if (renamed.length === 0) return workload;
  const inText = (text: string): string =>
    renamed.reduce((last, { name, sourceName }) => {
      const old = sourceName.replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`);
      // Only replaces the name as the host of a URL, or before a port.
      const place = new RegExp(
        `(?<=://(?:[^\\s/@]*@)?)${old}(?![\\w.-])|(?<![\\w./-])${old}(?=:\\d)`,
        "g",
      );
      return last.replaceAll(place, name);
    }, text);
  const inVariable = (variable: Variable): Variable => {
    if (variable.value === undefined) return variable;
    const isHost = /(?:HOST|HOSTNAME|SERVER|ADDR|ADDRESS)$/i.test(variable.name);
    const whole = isHost
      ? renamed.find(({ sourceName }) => sourceName === variable.value)
      : undefined;
    return { ...variable, value: whole?.name ?? inText(variable.value) };
  };
  const { command, args } = workload.container;
  return {
    ...workload,
    variables: workload.variables.map(inVariable),
    container: {
      ...workload.container,
      ...(command ? { command: command.map(inText) } : {}),
      ...(args ? { args: args.map(inText) } : {}),
    },
  };
}
