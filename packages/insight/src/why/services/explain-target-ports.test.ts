import { SERVICES } from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { Listener } from "../questions.ts";
import { explainFirstObject } from "../testing/why-of.ts";

const POD: Pod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web-1", namespace: "default", labels: { app: "web" } },
  spec: {
    nodeName: "a",
    containers: [{ name: "main", ports: [{ name: "http", containerPort: 8080 }] }],
  },
  status: { podIP: "10.0.0.7", conditions: [{ type: "Ready", status: "True" }] },
};

function explainTargetPort(port: object, listeners?: readonly Listener[]): readonly string[] {
  const service: Service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web", namespace: "default" },
    spec: { selector: { app: "web" }, ports: [{ port: 80, ...port }] },
  };
  const {
    text,
    field = "",
    help = [],
  } = explainFirstObject(SERVICES, {
    objects: [service, POD],
    ...(listeners ? { listeners } : {}),
  });
  return [text, field, ...help];
}

const tcp = (address: string, port: number, more = {}): Listener => ({
  protocol: "TCP",
  address,
  port,
  ...more,
});
const WELL = ["has 1 of 1 pod ready", ""];

describe("explainTargetPorts()", () => {
  it("reports a target port without a listener, and the port that the pod listens on", () => {
    expect(explainTargetPort({ targetPort: 8080 }, [tcp("::", 3000)])).toEqual([
      "sends port 80 to port 8080 of pod/web-1, where no program listens: it listens on 3000",
      "spec.ports[0].targetPort",
      "set targetPort: 3000",
      "run a program in the pod that listens on $POD_IP:8080",
    ]);
  });

  it("reports a server that listens only on the pod's loopback address", () => {
    expect(explainTargetPort({ targetPort: "http" }, [tcp("127.0.0.1", 8080)])[0]).toBe(
      "sends port 80 to port 8080 of pod/web-1, where no program listens: it listens on 127.0.0.1:8080",
    );
    expect(explainTargetPort({}, [])[0]).toBe(
      "sends port 80 to port 80 of pod/web-1, where no program listens: it listens on no port",
    );
  });

  it.each([
    ["on the pod's address", [tcp("10.0.0.7", 8080)]],
    ["on all addresses", [tcp("0.0.0.0", 8080)]],
    ["maybe", [tcp("0.0.0.0", 8080, { isPresumed: true })]],
    ["on unknown addresses", undefined],
  ])("finds no problem if the pod listens %s", (_, listeners) => {
    expect(explainTargetPort({ targetPort: 8080 }, listeners)).toEqual(WELL);
  });

  it("expects no listener at the placeholder port of a Compose worker", () => {
    expect(explainTargetPort({ name: "none", port: 9 }, [])).toEqual(WELL);
    expect(explainTargetPort({ port: 9 }, [])).not.toEqual(WELL);
  });

  it("does not confuse UDP and TCP ports, and ignores SCTP", () => {
    expect(explainTargetPort({ protocol: "UDP" }, [tcp("::", 80)])[0]).toContain(
      "where no program listens",
    );
    expect(explainTargetPort({ protocol: "SCTP" }, [])).toEqual(WELL);
  });
});
