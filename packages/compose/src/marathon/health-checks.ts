/** Converts `healthChecks` and `readinessChecks` to probes. */
import type { Probe } from "@sagong/api/gen/core-v1";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import type { ContainerSettings } from "../workload.ts";
import type { AppPorts } from "./app-ports.ts";

type Probes = Pick<ContainerSettings, "livenessProbe" | "readinessProbe">;

/** Marathon's defaults. */
const DEFAULTS = { grace: 300, interval: 60, timeout: 20, failures: 3 } as const;

export function probesOf(app: Fields, ports: AppPorts): Probes {
  const [check, ...others] = app.mapList("healthChecks");
  const [ready, ...moreReady] = app.mapList("readinessChecks");
  for (const other of [...others, ...moreReady]) {
    app.remarks.addWarning(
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
  const probe: Probe = { ...actionOf(check, ports), ...probeTimingsOf(check) };
  check.markRead("ignoreHttp1xx", "delaySeconds", "ipProtocol");
  check.reportUnreadFields();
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
    ...probeTimingsOf(check),
  };
  check.markRead("name", "preserveLastResponse");
  check.reportUnreadFields({ httpStatusCodesForReady: "are 200 to 399 in Kubernetes" });
  return probe;
}

function probeTimingsOf(check: Fields): Probe {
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
    command.reportUnreadFields();
    return { exec: { command: ["/bin/sh", "-c", line] } };
  }
  if (port === undefined) {
    throw unexpectedValueError(check.at("portIndex"), String(index), "one of the app's ports");
  }
  if (protocol === "TCP") return { tcpSocket: { port } };
  if (protocol === "HTTP" || protocol === "HTTPS") return { httpGet: httpGet(check, port) };
  throw unexpectedValueError(check.at("protocol"), protocol, "HTTP, HTTPS, TCP or COMMAND");
}

function httpGet(check: Fields, port: number): NonNullable<Probe["httpGet"]> {
  const isSecure = check.text("protocol")?.endsWith("HTTPS");
  return { path: check.text("path") ?? "/", port, ...(isSecure ? { scheme: "HTTPS" } : {}) };
}
