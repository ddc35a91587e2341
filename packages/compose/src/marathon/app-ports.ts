/**
 * Converts `portMappings` and `portDefinitions`, and the names under which load balancers expose
 * these ports.
 */
import type { Fields } from "../source/fields.ts";
import type { Route, Variable, WorkloadPort } from "../workload.ts";

/** First port to assign to apps that let Marathon choose their ports. */
const FIRST_FREE_PORT = 8080;

export interface AppPorts {
  readonly ports: readonly WorkloadPort[];
  /** Port numbers in the app's order. `portIndex` is an index into this list. */
  readonly numbers: readonly number[];
  readonly names: readonly (string | undefined)[];
  /** Marathon's port variables, if the app uses them. */
  readonly variables: readonly Variable[];
}

/** `isTold`: whether the app's command or variables refer to Marathon's port variables. */
export function appPorts(app: Fields, isTold: boolean): AppPorts {
  const container = app.fields("container");
  const docker = container.fields("docker");
  const mappings = [...container.mapList("portMappings"), ...docker.mapList("portMappings")];
  const definitions = [...app.mapList("portDefinitions"), ...legacyPorts(app)];
  const found = mappings.length > 0 ? mappings.map(mappedPort) : definitions.map(definedPort);
  if (mappings.length > 0) app.markRead("portDefinitions", "ports", "requirePorts");
  const isAssigned = found.some(({ port }) => port === 0);
  const numbers = found.map(({ port }, index) => (port === 0 ? FIRST_FREE_PORT + index : port));
  const ports = found.flatMap(({ protocols, name, servicePort, field }, index) => {
    const number = numbers[index] ?? FIRST_FREE_PORT;
    const virtual = virtualPort(field);
    return protocols.map((protocol): WorkloadPort => {
      const outer = virtual ?? (servicePort > 0 ? servicePort : number);
      return {
        number,
        protocol,
        name,
        isPublic: false,
        ...(outer === number ? {} : { servicePort: outer }),
      };
    });
  });
  const values: readonly Variable[] = [
    { name: "PORT", value: String(numbers[0]) },
    ...numbers.map((number, index) => ({ name: `PORT${index}`, value: String(number) })),
    { name: "PORTS", value: numbers.join(",") },
  ];
  return {
    ports,
    numbers,
    names: found.map(({ name }) => name),
    variables: numbers.length > 0 && (isAssigned || isTold) ? values : [],
  };
}

interface FoundPort {
  /** 0 means any port. */
  readonly port: number;
  readonly servicePort: number;
  readonly protocols: readonly WorkloadPort["protocol"][];
  readonly name: string | undefined;
  readonly field: Fields;
}

function mappedPort(field: Fields): FoundPort {
  const hostPort = field.integer("hostPort") ?? 0;
  const port = field.integer("containerPort") ?? 0;
  const servicePort = field.integer("servicePort") ?? 0;
  field.markRead("networkNames");
  if (hostPort > 0)
    field.remarks.addNote(
      field.at("hostPort"),
      "is not converted: a Service forwards to the app on any node",
    );
  return { port: port === 0 ? hostPort : port, servicePort, ...commonPortFields(field) };
}

function definedPort(field: Fields): FoundPort {
  return { port: field.integer("port") ?? 0, servicePort: 0, ...commonPortFields(field) };
}

function commonPortFields(field: Fields): Pick<FoundPort, "protocols" | "name" | "field"> {
  const protocols = (field.text("protocol") ?? "tcp")
    .split(",")
    .map((one) => one.trim().toLowerCase());
  const name = field
    .text("name")
    ?.toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^-|-$/g, "");
  field.markRead("labels");
  field.reportUnreadFields();
  return {
    protocols: protocols.map((one) => (one === "udp" ? "UDP" : "TCP")),
    name: name === undefined || name === "" ? undefined : name.slice(0, 63),
    field,
  };
}

/** Reads the older form `ports: [8080, 0]`. */
function legacyPorts(app: Fields): readonly Fields[] {
  if (app.list("portDefinitions").length > 0) {
    app.markRead("ports");
    return [];
  }
  return app.texts("ports").map((port, index) => app.nestedFields({ port }, `ports[${index}]`));
}

/** The port of a virtual IP: with `VIP_0: /web:80`, other apps use port 80. */
function virtualPort(field: Fields): number | undefined {
  const labels = field.pairs("labels");
  const [, value] = Object.entries(labels).find(([name]) => /^VIP_\d+$/.test(name)) ?? [];
  const port = /:(\d+)$/.exec(value ?? "")?.[1];
  return port === undefined ? undefined : Number(port);
}

/** Hosts that marathon-lb forwards to the app. */
export function routesOf(
  labels: Readonly<Record<string, string>>,
  numbers: readonly number[],
): readonly Route[] {
  return Object.entries(labels).flatMap(([name, hosts]) => {
    const index = /^HAPROXY_(\d+)_VHOST$/.exec(name)?.[1];
    if (index === undefined) return [];
    const path = labels[`HAPROXY_${index}_PATH`] ?? "/";
    const port = numbers[Number(index)] ?? FIRST_FREE_PORT;
    return hosts
      .split(",")
      .map((host) => host.trim().toLowerCase())
      .filter(Boolean)
      .map((host) => ({ host, path, port }));
  });
}
