import { containerErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";

const exec = { command: ["true"] };
const BETWEEN = "must be between 1 and 65535, inclusive";

describe("a probe is refused", () => {
  it.each([
    [{ exec, successThreshold: 2 }, "livenessProbe.successThreshold: Invalid value: 2: must be 1"],
    [
      { exec, terminationGracePeriodSeconds: 0 },
      "livenessProbe.terminationGracePeriodSeconds: Invalid value: 0: must be greater than 0",
    ],
    [
      { exec, periodSeconds: -1 },
      "livenessProbe.periodSeconds: Invalid value: -1: must be greater than or equal to 0",
    ],
    [{}, "livenessProbe: Required value: must specify a handler type"],
    [
      { exec, tcpSocket: { port: 80 } },
      "livenessProbe.tcpSocket: Forbidden: may not specify more than 1 handler type",
    ],
    [{ exec: {} }, "livenessProbe.exec.command: Required value"],
    [
      { httpGet: { port: 8443, scheme: "https" } },
      'livenessProbe.httpGet.scheme: Unsupported value: "https": supported values: "HTTP", "HTTPS"',
    ],
    [{ httpGet: {} }, `livenessProbe.httpGet.port: Invalid value: 0: ${BETWEEN}`],
    [
      { httpGet: { port: "A_b!" } },
      'livenessProbe.httpGet.port: Invalid value: "A_b!": must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)',
    ],
    [
      { httpGet: { port: 80, httpHeaders: [{ name: "a b", value: "x" }] } },
      `livenessProbe.httpGet.httpHeaders: Invalid value: "a b": a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')`,
    ],
    [
      { tcpSocket: { port: 70000 } },
      `livenessProbe.tcpSocket.port: Invalid value: 70000: ${BETWEEN}`,
    ],
    [{ grpc: { port: 0 } }, `livenessProbe.grpc.port: Invalid value: 0: ${BETWEEN}`],
  ])("%j", (livenessProbe, why) => {
    expect(containerErrors({ livenessProbe })).toEqual([why]);
  });

  it("for settings that its probe type does not allow", () => {
    expect(containerErrors({ startupProbe: { exec, successThreshold: 2 } })).toEqual([
      "startupProbe.successThreshold: Invalid value: 2: must be 1",
    ]);
    const readinessProbe = { exec, successThreshold: 2, terminationGracePeriodSeconds: 2 };
    expect(containerErrors({ readinessProbe })).toEqual([
      "readinessProbe.terminationGracePeriodSeconds: Invalid value: 2: must not be set for readinessProbes",
    ]);
  });
});

describe("a lifecycle handler is refused", () => {
  it.each([
    [{ preStop: {} }, "lifecycle.preStop: Required value: must specify a handler type"],
    [
      { preStop: { sleep: { seconds: 300 } } },
      "lifecycle.preStop.sleep: Invalid value: 300: must be non-negative and less than terminationGracePeriodSeconds (30)",
    ],
    [
      { postStart: { exec, sleep: { seconds: 1 } } },
      "lifecycle.postStart.sleep: Forbidden: may not specify more than 1 handler type",
    ],
  ])("%j", (lifecycle, why) => {
    expect(containerErrors({ lifecycle })).toEqual([why]);
  });
});
