/**
 * Fills in missing ports of workloads. A Marathon app's Service needs ports that the file often
 * omits. They are inferred from references in other apps (`redis:6379`) and from a list of
 * well-known images. Compose services need no such guesses, because all their ports are reachable
 * by service name. Pure.
 */
import { decodeUtf8 } from "@sagong/base";
import type { Workload, WorkloadPort } from "./workload.ts";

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

export function withAddresses(workloads: readonly Workload[]): readonly Workload[] {
  const asked = referencedPorts(workloads.filter(({ network }) => !network));
  return workloads.map((workload) => {
    const { name, network, routes } = workload;
    const routed = routes.map(({ port }) => port);
    if (network) return withPorts(workload, routed);
    const usual = usualPortOf(workload);
    const guessed = [...(asked.get(name) ?? []), ...(usual === undefined ? [] : [usual])];
    return { ...withPorts(workload, [...routed, ...guessed]), isAddressed: asked.has(name) };
  });
}

/** The port of the workload's image, if that is a well-known one. */
export function usualPortOf(workload: Workload): number | undefined {
  const image = shortImageName(workload);
  return Object.hasOwn(IMAGE_PORTS, image) ? IMAGE_PORTS[image] : undefined;
}

/** The last part of the image's name, without a tag. */
export function shortImageName({ container }: Workload): string {
  return /([^/:@]+)(?:[:@].*)?$/.exec(container.image ?? "")?.[1] ?? "";
}

function withPorts(workload: Workload, numbers: readonly number[]): Workload {
  // A route of a Compose service needs TCP, even if its number is listed for UDP.
  const listed = workload.ports.filter(({ protocol }) => protocol === "TCP" || !workload.network);
  const known = new Set(listed.map(({ number }) => number));
  const more = [...new Set(numbers)]
    .filter((number) => !known.has(number))
    .map((number): WorkloadPort => ({ number, protocol: "TCP", isPublic: false }));
  return { ...workload, ports: [...workload.ports, ...more] };
}

/** Finds the ports in references to other workloads, keyed by the name in the reference. */
function referencedPorts(workloads: readonly Workload[]): ReadonlyMap<string, ReadonlySet<number>> {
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

/** The arguments, variables and mounted files of a workload. */
export function textsOf({
  container,
  variables,
  variableSets,
  mounts,
}: Workload): readonly string[] {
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
