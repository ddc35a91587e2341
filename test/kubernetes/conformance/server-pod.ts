/** A pod that returns its name over HTTP and UDP. */
import { podSpec } from "./pod-spec.ts";

/** The pod answers on both ports over TCP, and on the first port over UDP. */
export const PORTS = { main: 8080, other: 8081 };

const SERVE = `
const { IP, NAME } = process.env;
const answer = ({ method, url }, response) => response.end(NAME + " " + method + " " + url);
for (const port of [${PORTS.main}, ${PORTS.other}]) require("http").createServer(answer).listen(port, IP);
const socket = require("dgram").createSocket("udp4");
socket.on("message", (_, { port, address }) => socket.send(NAME, port, address));
socket.bind(${PORTS.main}, IP);
`;

const fieldRef = (fieldPath: string): object => ({ valueFrom: { fieldRef: { fieldPath } } });

export function serverPod(name: string, labels: Readonly<Record<string, string>>): object {
  const container = {
    name: "main",
    image: "none",
    command: ["node", "-e", SERVE],
    env: [
      { name: "IP", ...fieldRef("status.podIP") },
      { name: "NAME", ...fieldRef("metadata.name") },
    ],
    ports: [
      { name: "main", containerPort: PORTS.main },
      { name: "other", containerPort: PORTS.other },
    ],
    readinessProbe: { httpGet: { port: PORTS.other }, periodSeconds: 1 },
  };
  return { metadata: { name, labels }, spec: podSpec([], { containers: [container] }) };
}
