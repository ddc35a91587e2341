/** Describes probes: the request, the response, and solutions. Pure. */
import type { Container, Probe } from "@sagong/api/gen/core-v1";
import { quoteIfNeeded } from "@sagong/base";
import { formatList } from "../answer.ts";

/** Errors of Go, Node.js and OpenSSL which show that the port speaks another protocol. */
const MISMATCHES = [
  {
    // An HTTP/2 server begins with a SETTINGS frame, and a TLS server with an alert.
    error: /malformed HTTP response "\\x00\\x00/,
    text: "the port speaks HTTP/2, as gRPC does, but the probe speaks HTTP/1",
    help: "use grpc or tcpSocket instead of httpGet in the probe",
  },
  {
    error: /malformed HTTP response "\\x15\\x03/,
    text: "the port expects TLS, but the probe uses none",
    help: "set scheme: HTTPS in the probe",
  },
  {
    error: /malformed HTTP (?:response|status|version)|Parse Error: Expected HTTP/,
    text: "the port answers in another protocol than HTTP/1, such as gRPC",
    help: "use grpc or tcpSocket instead of httpGet in the probe",
  },
  {
    error:
      /HTTP response to HTTPS client|not look like a TLS handshake|wrong version number|packet length too long/,
    text: "the probe uses TLS, but the port does not",
    help: "set scheme: HTTP in the probe, or use grpc if the port serves gRPC",
  },
  {
    error: /does not implement the grpc health protocol/,
    text: "the program has no gRPC health service",
    help: "add grpc.health.v1.Health to the program, or use tcpSocket in the probe",
  },
];

/** Whether a failure shows that the probe can never pass, whatever the state of the program. */
export function isProtocolMismatch(failure: string): boolean {
  return failure.includes("probe failed") && MISMATCHES.some(({ error }) => error.test(failure));
}

/** Formats a probe, for example `GET port 8080, path /healthz`. */
export function probeText({ httpGet, tcpSocket, grpc, exec }: Probe): string {
  if (httpGet) return `GET port ${httpGet.port}, path ${httpGet.path ?? "/"}`;
  if (tcpSocket) return `a connection to port ${tcpSocket.port}`;
  if (grpc) return `gRPC health on port ${grpc.port}`;
  return `the command ${(exec?.command ?? []).join(" ")}`;
}

/**
 * Describes the response to a probe. Empty if the program did not respond. Also works with the
 * messages of Kubernetes' kubelet.
 */
export function probeResponseText(failure: string | undefined): string {
  const mismatch = MISMATCHES.find(({ error }) => error.test(failure ?? ""));
  if (mismatch) return ` (${mismatch.text})`;
  const answer = parseProbeResponse(failure);
  return answer ? ` (it answered ${answer.given}, expected ${answer.expected})` : "";
}

function parseProbeResponse(
  failure = "",
): { readonly given: string; readonly expected: string } | undefined {
  const status = /HTTP probe failed with statuscode: (\d+)/.exec(failure)?.[1];
  if (status !== undefined) return { given: status, expected: "a status from 200 to 399" };
  const health = /responded with "(\w+)"/.exec(failure)?.[1];
  return health === undefined ? undefined : { given: health, expected: "SERVING" };
}

export function probeHelp(
  probe: Probe | undefined,
  {
    failure = "",
    container,
    logs,
    exec,
  }: {
    readonly failure: string | undefined;
    readonly container?: Container;
    readonly logs: string;
    /**
     * Command prefix that runs a command in the container, for example `kubectl exec web -c main
     * --`.
     */
    readonly exec: string;
  },
): string {
  const port = probe?.httpGet?.port ?? probe?.tcpSocket?.port ?? probe?.grpc?.port;
  if (port === undefined) {
    const command = (probe?.exec?.command ?? []).map(quoteIfNeeded).join(" ");
    return `run the probe's command: ${exec} ${command}`;
  }
  const known =
    MISMATCHES.find(({ error }) => error.test(failure))?.help ??
    otherPortHelp(container, port, failure) ??
    (probe && otherProtocolHelp(probe, failure));
  if (known) return known;
  const answer = parseProbeResponse(failure);
  if (answer) {
    const what = probe?.httpGet ? "path" : "service";
    return `check why the program answers ${answer.given}: ${logs}; or correct the probe's ${what}`;
  }
  return `check that the program listens on port ${port} and answers within ${probe?.timeoutSeconds ?? 1}s, or correct the probe`;
}

function otherPortHelp(
  container: Container | undefined,
  port: number | string,
  failure: string,
): string | undefined {
  const { ports = [] } = container ?? {};
  const isDeclared = ports.some(
    ({ name, containerPort }) => name === port || containerPort === port,
  );
  if (ports.length === 0 || isDeclared || parseProbeResponse(failure)) return undefined;
  const declared = formatList(ports.map(({ containerPort }) => String(containerPort)));
  return `check the probe's port ${port}: the container declares only ${declared}`;
}

/** These failures are typical of another protocol, but do not prove it. */
function otherProtocolHelp({ httpGet, grpc }: Probe, failure: string): string | undefined {
  if (grpc && !parseProbeResponse(failure))
    return `check that the program serves gRPC without TLS on port ${grpc.port}, or use httpGet or tcpSocket in the probe`;
  const isRejected = /statuscode: (?:400|415)|: EOF|socket hang up|connection reset/.test(failure);
  if (!httpGet || httpGet.scheme === "HTTPS" || !isRejected) return undefined;
  return `check that port ${httpGet.port} accepts this request in plain HTTP: TLS needs scheme: HTTPS in the probe, and gRPC needs grpc instead of httpGet`;
}

/** A program that does not listen yet looks like one that hangs. */
export function slowStartHelp(
  { livenessProbe, startupProbe }: Container,
  failure: string,
): readonly string[] {
  if (startupProbe || !/connection refused|ECONNREFUSED/i.test(failure)) return [];
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = livenessProbe ?? {};
  const seconds = initialDelaySeconds + periodSeconds * failureThreshold;
  return [`if the program needs more than about ${seconds}s to start: add a startupProbe`];
}
