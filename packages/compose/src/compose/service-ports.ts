/** Converts `ports` and `expose`. */
import { parseIp } from "@sagong/api/meta";
import { unexpectedValueError, type Fields } from "../source/fields.ts";
import type { WorkloadPort } from "../workload.ts";
import { entriesOf, MAX_RANGE } from "./canonical-service.ts";
import { expandPortShorthand } from "./short-forms.ts";

const PROTOCOLS: Readonly<Record<string, WorkloadPort["protocol"]>> = {
  tcp: "TCP",
  udp: "UDP",
  sctp: "SCTP",
};
const LOOPBACK = /^(?:127\.|::1$|localhost$)/;
const MAX_PORT = 65_535;

export function portsOf(service: Fields): readonly WorkloadPort[] {
  return [
    ...entriesOf(service, "ports").flatMap(publishedPorts),
    ...service.texts("expose").flatMap((text, index) => {
      const path = `${service.at("expose")}[${index}]`;
      if (text.includes(":"))
        throw unexpectedValueError(path, text, "a port of the container, such as 80");
      // Other containers reach all ports, whether they are listed or not.
      const listed = expandPortShorthand(text, path).slice(0, MAX_RANGE);
      return listed.map(({ target, protocol }): WorkloadPort => ({
        number: Number(target),
        protocol: protocolOf(typeof protocol === "string" ? protocol : "tcp", path),
        isPublic: false,
      }));
    }),
  ];
}

/** Other services use the container's port; the published port is for access from outside. */
function publishedPorts(port: Fields): readonly WorkloadPort[] {
  const number = portNumber(port.text("target") ?? "", port.at("target"));
  const protocol = protocolOf(port.text("protocol") ?? "tcp", port.path);
  const published = publishedNumber(port);
  const host = port.text("host_ip") ?? "";
  if (host !== "" && host !== "localhost" && !parseIp(host))
    throw unexpectedValueError(port.at("host_ip"), host, "an IP address of this machine");
  // The modes differ only in Docker Swarm.
  port.markRead("mode");
  const name = port.text("name");
  port.reportUnreadFields({ app_protocol: "is ignored: set appProtocol in the Service" });
  const isEveryAddress = ["", "0.0.0.0", "::"].includes(host);
  const onMachine = {
    ...(published === undefined ? {} : { number: published }),
    isLoopback: LOOPBACK.test(host),
    ...(LOOPBACK.test(host) && !["127.0.0.1", "localhost"].includes(host) ? { address: host } : {}),
    ...(isEveryAddress || LOOPBACK.test(host) ? {} : { hostIp: host }),
  };
  if (isEveryAddress) return [{ number, protocol, name, isPublic: true, published: onMachine }];
  // A Service cannot be limited to one address of a node.
  const advice = `use kubectl port-forward to reach port ${number}`;
  if (onMachine.isLoopback) port.remarks.addNote(port.path, `is for this machine only: ${advice}`);
  else port.remarks.addPortabilityNote(port.path, `is for ${host} only: ${advice}`);
  return [{ number, protocol, name, isPublic: false, published: onMachine }];
}

/** The port on this machine. For a range such as `8000-8010`, the first port is used. */
function publishedNumber(port: Fields): number | undefined {
  const text = port.text("published") ?? "";
  if (text === "" || text === "0") return undefined;
  const [first = "", last = first, ...more] = text.split("-");
  const at = port.at("published");
  if (more.length > 0) throw unexpectedValueError(at, text, "a port, or a range such as 8000-8010");
  portNumber(last, at);
  return portNumber(first, at);
}

function portNumber(text: string, path: string): number {
  const value = /^\d+$/.test(text) ? Number(text) : 0;
  if (value > 0 && value <= MAX_PORT) return value;
  throw unexpectedValueError(path, text, "a port from 1 to 65535");
}

function protocolOf(text: string, path: string): WorkloadPort["protocol"] {
  const protocol = PROTOCOLS[text.toLowerCase()];
  if (protocol) return protocol;
  throw unexpectedValueError(path, text, "tcp or udp");
}
