/** Converts `healthChecks` and `readinessChecks` to probes. */
import type { Probe } from "@sagong/api/gen/core-v1";
import { type Fields, unexpected } from "../source/fields.js";
import type { ContainerSettings } from "../workload.js";
import type { AppPorts } from "./app-ports.js";

type Probes = Pick<ContainerSettings, "livenessProbe" | "readinessProbe">;

/** Marathon's defaults. */
const DEFAULTS = { grace: 300, interval: 60, timeout: 20, failures: 3 } as const;

export function probesOf(app: Fields, ports: AppPorts): Probes {
  const [check, ...others] = app.each("healthChecks");
  const [ready, ...moreReady] = app.each("readinessChecks");
  for (const other of [...others, ...moreReady]) {
    app.remarks.lose(
      other.path,
      "is an additional check: a container can have only one of each kind",
    );
  }
  const health = check ? healthProbes(check, ports) : {};
  return ready ? { ...health, readinessProbe: readinessProbe(ready, ports) } : health;
}

/** A failing container is removed from the load balancer immediately, and restarted after several failures. */
function healthProbes(check: Fields, ports: AppPorts): Probes {
  const grace = check.integer("gracePeriodSeconds") ?? DEFAULTS.grace;
  const failures = check.integer("maxConsecutiveFailures") ?? DEFAULTS.failures;
  const probe: Probe = { ...actionOf(check, ports), ...timesOf(check) };
  check.pass("ignoreHttp1xx", "delaySeconds", "ipProtocol");
  check.loseRest();
  if (failures === 0) return { readinessProbe: probe };
  return {
    readinessProbe: probe,
    livenessProbe: {
      ...probe,
      ...(grace > 0 ? { initialDelaySeconds: grace } : {}),
      ...(failures === DEFAULTS.failures ? {} : { failureThreshold: failures }),
    },
  };
}

function readinessProbe(check: Fields, ports: AppPorts): Probe {
  const name = check.text("portName");
  const index = name === undefined ? 0 : ports.names.indexOf(name);
  const probe = {
    httpGet: httpGet(check, ports.numbers[Math.max(0, index)] ?? 80),
    ...timesOf(check),
  };
  check.pass("name", "preserveLastResponse");
  check.loseRest({ httpStatusCodesForReady: "are 200 to 399 in Kubernetes" });
  return probe;
}

function timesOf(check: Fields): Probe {
  return {
    periodSeconds: Math.max(1, check.integer("intervalSeconds") ?? DEFAULTS.interval),
    timeoutSeconds: Math.max(1, check.integer("timeoutSeconds") ?? DEFAULTS.timeout),
  };
}

function actionOf(check: Fields, ports: AppPorts): Probe {
  const protocol = (check.text("protocol") ?? "HTTP").replace(/^MESOS_/, "");
  const index = check.integer("portIndex") ?? 0;
  const port = check.integer("port") ?? ports.numbers[index];
  if (protocol === "COMMAND") {
    const command = check.fields("command");
    const line = command.text("value") ?? "";
    command.loseRest();
    return { exec: { command: ["/bin/sh", "-c", line] } };
  }
  if (port === undefined) {
    throw unexpected(check.at("portIndex"), String(index), "one of the app's ports");
  }
  if (protocol === "TCP") return { tcpSocket: { port } };
  if (protocol === "HTTP" || protocol === "HTTPS") return { httpGet: httpGet(check, port) };
  throw unexpected(check.at("protocol"), protocol, "HTTP, HTTPS, TCP or COMMAND");
}

function httpGet(check: Fields, port: number): NonNullable<Probe["httpGet"]> {
  const isSecure = check.text("protocol")?.endsWith("HTTPS");
  return { path: check.text("path") ?? "/", port, ...(isSecure ? { scheme: "HTTPS" } : {}) };
}
