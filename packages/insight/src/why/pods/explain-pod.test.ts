import { type EventDetails, eventDetailsAnnotations } from "@sagong/api/extensions";
import type { Container, ContainerStatus, Event, Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { nodeOf, podOf } from "@sagong/scheduler/testing";
import { describe, expect, it } from "vitest";
import type { Answer } from "../answer.ts";
import { explainGivenPod } from "../testing/why-of.ts";

const NODE = {
  apiVersion: "v1",
  kind: "Node",
  ...nodeOf("node-1"),
  status: { conditions: [{ type: "Ready", status: "True" }] },
};
const running = { running: { startedAt: "2026-01-01T00:09:00Z" } };
const terminatedState = (exitCode: number, reason = "Error") => ({
  terminated: { exitCode, reason },
});

function scheduledPod(
  container: Partial<Container>,
  status: Partial<ContainerStatus>,
  spec: Partial<PodSpec> = {},
): Pod {
  const pod = podOf("web", {
    spec: {
      nodeName: "node-1",
      containers: [{ name: "main", image: "shop:2", ...container }],
      ...spec,
    },
  });
  const whole = { name: "main", image: "shop:2", imageID: "", ready: false, restartCount: 0 };
  return { ...pod, status: { phase: "Running", containerStatuses: [{ ...whole, ...status }] } };
}

const event = (reason: string, message: string): Event =>
  ({
    apiVersion: "v1",
    kind: "Event",
    metadata: {},
    involvedObject: { name: "web" },
    reason,
    message,
  }) as Event;

const isOf = (container: string, lastTimestamp: string) => ({
  involvedObject: { name: "web", fieldPath: `spec.containers{${container}}` },
  lastTimestamp,
});

const lineOf = ({ text, field, help = [] }: Answer) => [text, field, ...help];

function detailed(reason: string, message: string, details: EventDetails): Event {
  return { ...event(reason, message), metadata: { annotations: eventDetailsAnnotations(details) } };
}

describe("explainPod()", () => {
  it("shows the exit status and last log lines of a crashing container", () => {
    const pod = scheduledPod(
      {},
      {
        restartCount: 3,
        state: { waiting: { reason: "CrashLoopBackOff" } },
        lastState: terminatedState(3),
      },
    );
    const answer = explainGivenPod([pod, NODE], ["cannot open the database"]);
    expect(answer.text).toBe(
      "keeps crashing: its container ended with exit code 3; restarted 3 times",
    );
    expect(answer.evidence).toEqual(["cannot open the database"]);
  });

  it("shows a crashed program's error without the stack trace", () => {
    const pod = scheduledPod({}, { state: terminatedState(1) });
    const log = ["Error: no database", "    at main (/app/a.js:1:2)", "", "Node.js v20.20.2"];
    expect(explainGivenPod([pod, NODE], log).evidence).toEqual(["Error: no database"]);
  });

  it("reports the start error instead of the exit status", () => {
    const error = 'exec: "ngnix": executable file not found in $PATH';
    const last = { terminated: { exitCode: 128, reason: "StartError", message: error } };
    const waiting = { state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: last };
    for (const status of [waiting, { state: last }]) {
      expect(lineOf(explainGivenPod([scheduledPod({}, status), NODE])).slice(0, 2)).toEqual([
        `cannot start its container: ${error}`,
        "spec.containers[0]",
      ]);
    }
  });

  it("does not blame the command when the runtime fails for another reason", () => {
    const message = 'error mounting "overlay" to rootfs at "/": no such file or directory';
    const state = { terminated: { exitCode: 128, reason: "StartError", message } };
    const answer = explainGivenPod([scheduledPod({}, { state }), NODE]);
    expect(lineOf(answer)[1]).toBe("spec.containers[0]");
    expect(JSON.stringify(answer)).not.toContain("correct the command");
  });

  it("names the memory limit when a container was killed for it", () => {
    const pod = scheduledPod(
      { resources: { limits: { memory: "64Mi" } } },
      {
        restartCount: 1,
        state: { waiting: { reason: "CrashLoopBackOff" } },
        lastState: terminatedState(137, "OOMKilled"),
      },
    );
    expect(lineOf(explainGivenPod([pod, NODE]))).toEqual([
      "keeps crashing: its container needed more memory than its limit of 64Mi; restarted once",
      "spec.containers[0].resources.limits.memory",
      "set a higher memory limit for main, or make the program need less",
    ]);
  });

  it("names the liveness probe when it has killed the container", () => {
    const pod = scheduledPod(
      { livenessProbe: { tcpSocket: { port: 80 } } },
      {
        restartCount: 2,
        state: { waiting: { reason: "CrashLoopBackOff" } },
        lastState: terminatedState(143),
      },
    );
    const answer = explainGivenPod([
      pod,
      NODE,
      event("Unhealthy", "Liveness probe failed: refused"),
      event("Killing", "Container main failed liveness probe, will be restarted"),
    ]);
    expect(answer.field).toBe("spec.containers[0].livenessProbe");
    expect(answer.evidence).toEqual(["Liveness probe failed: refused"]);
  });

  it("names the probe that a running container fails", () => {
    const pod = scheduledPod(
      { readinessProbe: { httpGet: { port: 80, path: "/up" } } },
      { state: running },
    );
    expect(lineOf(explainGivenPod([pod, NODE]))).toEqual([
      "has been running for 60s, but its container does not pass its readiness probe, GET port 80, path /up",
      "spec.containers[0].readinessProbe",
      "check that the program listens on port 80 and answers within 1s, or correct the probe",
    ]);
  });

  it("shows the actual and the expected response of a probe", () => {
    const pod = scheduledPod({ readinessProbe: { httpGet: { port: 80 } } }, { state: running });
    const failure = "Readiness probe failed: HTTP probe failed with statuscode: 502";
    const other = event("Unhealthy", "Liveness probe failed: refused");
    const answer = explainGivenPod([pod, NODE, event("Unhealthy", failure), other]);
    expect(lineOf(answer)).toEqual([
      "has been running for 60s, but its container does not pass its readiness probe, GET port 80, path / (it answered 502, expected a status from 200 to 399)",
      "spec.containers[0].readinessProbe",
      "check why the program answers 502: kubectl logs pod/web -n default -c main; or correct the probe's path",
    ]);
    expect(answer.evidence).toEqual([failure]);
  });

  it("recognizes a probe failure in a combined event", () => {
    const pod = scheduledPod({ readinessProbe: { httpGet: { port: 80 } } }, { state: running });
    const failure = "Readiness probe failed: HTTP probe failed with statuscode: 502";
    const combined = event("Unhealthy", `(combined from similar events): ${failure}`);
    expect(explainGivenPod([pod, NODE, combined]).evidence).toEqual([failure]);
  });

  it("shows only the event for this container's exit, and puts it before the log", () => {
    const terminated = { exitCode: 1, startedAt: "2026-01-01T00:08:00Z" };
    const portConflictEvent = (message: string, container: string, at: string): Event => ({
      ...event("PortConflict", message),
      ...isOf(container, at),
    });
    const late = "2026-01-01T00:08:01Z";
    const evidence = (...events: readonly Event[]) =>
      explainGivenPod([scheduledPod({}, { state: { terminated } }), NODE, ...events], ["in use"])
        .evidence;
    expect(
      evidence(
        portConflictEvent("taken by a", "main", late),
        portConflictEvent("x", "other", late),
      ),
    ).toEqual(["taken by a", "in use"]);
    expect(evidence(portConflictEvent("taken by a", "main", "2026-01-01T00:07:00Z"))).toEqual([
      "in use",
    ]);
  });

  it.each([
    [
      { pod: "default/web", process: "process 7 (node) in /b/node-1" },
      "pod default/web of another cluster, process 7 (node) in /b/node-1, uses port 80 on the whole machine: let it listen on its own address there ($POD_IP), or delete it; or let this program use another port",
    ],
    [
      { process: "process 7 (nginx)" },
      "process 7 (nginx) uses port 80 on the whole machine: stop it; or let this program use another port",
    ],
  ])("names the process outside the cluster that holds the port: %j", (who, help) => {
    const terminated = { exitCode: 1, startedAt: "2026-01-01T00:08:00Z" };
    const taken = {
      ...detailed("PortConflict", "taken", { ...who, port: "80", address: "0.0.0.0" }),
      ...isOf("main", "2026-01-01T00:08:01Z"),
    };
    const namesake = podOf("web");
    const pod = scheduledPod({}, { state: { terminated } });
    expect(explainGivenPod([pod, NODE, taken, namesake]).help).toEqual([help]);
  });

  it("does not blame a container's exit on another pod that listens on the same port", () => {
    const terminated = { exitCode: 1, startedAt: "2026-01-01T00:08:00Z" };
    const answered =
      "Port 80 of this pod is answered by pod default/a, which listens on 0.0.0.0:80, so the pod is not ready.";
    const answer = explainGivenPod(
      [
        scheduledPod({}, { state: { terminated } }),
        NODE,
        detailed("PortConflict", answered, { cause: "PortAnswered" }),
      ],
      ["Error: no settings"],
    );
    expect(answer.evidence).toEqual(["Error: no settings"]);
    expect(answer.help).toEqual([expect.stringContaining("kubectl logs pod/web")]);
  });

  it.each([
    [
      "its command names the path",
      { command: ["node", "/app/db.js"] },
      "Error: Cannot find module '/app/db.js'",
      "write $(SAGONG_ROOT)/app/db.js in spec.containers[0].command: ",
    ],
    [
      "the program itself opens it",
      { command: ["server"] },
      "cat: /app/conf: No such file or directory",
      "let the program look for $SAGONG_ROOT/app/conf: ",
    ],
    [
      "a shell writes there",
      { command: ["sh", "-c", "date > /app/day"] },
      "sh: 1: cannot create /app/day: Directory nonexistent",
      "write $(SAGONG_ROOT)/app/day in spec.containers[0].command: ",
    ],
  ])("says where a process finds its volume when %s", (_, container, line, help) => {
    const volumeMounts = [{ name: "code", mountPath: "/app" }];
    const of = (containerID: string) =>
      explainGivenPod(
        [
          scheduledPod({ ...container, volumeMounts }, { containerID, state: terminatedState(1) }),
          NODE,
        ],
        [line],
      ).help;
    const why = "containers that run as processes have their volumes below $SAGONG_ROOT";
    expect(of("process://1")).toEqual([help + why]);
    expect(of("containerd://1")).toEqual([
      "kubectl logs pod/web -n default -c main, for the whole log",
    ]);
  });

  it("names the image that cannot be pulled", () => {
    const pod = scheduledPod(
      {},
      { state: { waiting: { reason: "ImagePullBackOff", message: "not found" } } },
    );
    const answer = explainGivenPod([pod, NODE]);
    expect(answer.text).toBe("cannot start its container: the image shop:2 cannot be pulled");
    expect(answer.field).toBe("spec.containers[0].image");
  });

  it.each([
    ["NoHolder", "no node has", "sagong deploy"],
    ["NoAnsweringHolder", "no node that answers has", "start the nodes"],
    ["DiskFull", "the disk of its node is too full for", "free space"],
  ])("explains an image of sagong deploy when the node says: %s", (cause, reason, advice) => {
    const message = "any words";
    const image = `sagong.alt/default/web@sha256:${"a".repeat(64)}`;
    const waiting = { reason: "ErrImagePull", message };
    const answer = explainGivenPod([
      scheduledPod({ image }, { state: { waiting } }),
      NODE,
      detailed("Failed", `Failed to pull image "${image}": ${message}`, { cause }),
    ]);
    expect(answer.text).toBe(`cannot start its container: ${reason} the image ${image}`);
    expect(answer.evidence).toEqual([message]);
    expect(answer.help?.[0]).toContain(advice);
  });

  it.each([
    [
      "shop:2",
      "Cannot reach https://registry-1.docker.io: getaddrinfo EAI_AGAIN registry-1.docker.io",
    ],
    ["example.com/shop:2", "Cannot reach https://example.com: getaddrinfo ENOTFOUND example.com"],
    ["example.com/shop:2", "Cannot reach https://example.com: ETIMEDOUT: nothing came for 30 s"],
    ["example.com/shop:2", 'Head "https://example.com/v2/": dial tcp 192.0.2.1:443: i/o timeout'],
    [
      "localhost:5000/shop:2",
      "Cannot reach http://localhost:5000: connect ECONNREFUSED 127.0.0.1:5000",
    ],
    ["127.0.0.1:5000/shop:2", "dial tcp 127.0.0.1:5000: connect: connection refused"],
  ])(
    "reports that the registry of %s is unreachable when a pull fails with %s",
    (image, message) => {
      const waiting = { reason: "ErrImagePull", message };
      const { text, help = [] } = explainGivenPod([
        scheduledPod({ image }, { state: { waiting } }),
        NODE,
      ]);
      expect(text).toBe(
        `cannot start its container: the image ${image} cannot be pulled: its registry cannot be reached`,
      );
      const isHere = /^(localhost|127)/.test(image);
      expect(help[0]).toContain(isHere ? "sagong registry --listen " : "DNS and network");
      expect(help[1]).toContain("sagong image load");
    },
  );

  it.each([
    "example.com has no shop:2",
    "example.com refuses access to shop:2 without credentials",
  ])("suspects the image name and the pull secret when the registry says: %s", (message) => {
    const waiting = { reason: "ErrImagePull", message };
    const { help } = explainGivenPod([scheduledPod({}, { state: { waiting } }), NODE]);
    expect(help).toEqual([expect.stringContaining("spec.imagePullSecrets")]);
  });

  it.each([
    [
      "the config map does not exist",
      [],
      "needs configmap/settings, which does not exist in default",
      "kubectl create configmap settings -n default --from-literal=colour=…",
    ],
    [
      "its name is misspelt",
      [
        {
          apiVersion: "v1",
          kind: "ConfigMap",
          metadata: { name: "setings", namespace: "default" },
        },
      ],
      "needs configmap/settings, which does not exist in default",
      "did you mean configmap/setings?",
    ],
    [
      "the config map lacks the key",
      [
        {
          apiVersion: "v1",
          kind: "ConfigMap",
          metadata: { name: "settings", namespace: "default" },
          data: { size: "1" },
        },
      ],
      "needs the key colour of configmap/settings, which has only size",
      "add colour to configmap/settings, or name a key that it has",
    ],
  ])("explains an unresolved environment variable when %s", (_, others, text, help) => {
    const pod = scheduledPod(
      { env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "settings", key: "colour" } } }] },
      { state: { waiting: { reason: "CreateContainerConfigError", message: "no" } } },
    );
    const answer = explainGivenPod([pod, NODE, ...others]);
    expect(lineOf(answer).slice(0, 3)).toEqual([text, "spec.containers[0].env[0].valueFrom", help]);
  });

  it("names the secret that a volume needs", () => {
    const pod = scheduledPod(
      {},
      { state: { waiting: { reason: "ContainerCreating" } } },
      { volumes: [{ name: "tls", secret: { secretName: "web-tls" } }] },
    );
    expect(explainGivenPod([pod, NODE]).text).toBe(
      "needs secret/web-tls, which does not exist in default",
    );
  });

  it("points to the node if it is not ready", () => {
    const lost = { ...NODE, status: { conditions: [{ type: "Ready", status: "Unknown" }] } };
    const answer = explainGivenPod([scheduledPod({}, { ready: true, state: running }), lost]);
    expect(answer.text).toBe("is on node/node-1, which is not ready");
    expect(answer.causes?.[0]?.about).toBe("node/node-1");
  });

  it("names the finalizer that blocks a deleted pod", () => {
    const pod = podOf("web");
    const metadata = {
      ...pod.metadata,
      deletionTimestamp: "2026-01-01T00:09:00Z",
      finalizers: ["example.com/x"],
    };
    expect(explainGivenPod([{ ...pod, metadata }]).text).toBe(
      "was deleted 60s ago, but is blocked by the finalizer example.com/x, which the program that added it must remove",
    );
  });

  it("reports the remaining grace period of a terminating pod", () => {
    const pod = scheduledPod({}, { state: running });
    const metadata = {
      ...pod.metadata,
      deletionTimestamp: "2026-01-01T00:10:20Z",
      deletionGracePeriodSeconds: 30,
    };
    expect(explainGivenPod([{ ...pod, metadata }, NODE]).text).toBe(
      "was deleted and is ending: it has 20s left of 30s",
    );
  });

  it("treats a pod that is ready between two crashes as unhealthy", () => {
    const finishedAt = "2026-01-01T00:08:00Z";
    const lastState = { terminated: { exitCode: 1, finishedAt } };
    const pod = scheduledPod({}, { ready: true, state: running, restartCount: 4, lastState });
    expect(explainGivenPod([pod, NODE]).text).toBe(
      "keeps crashing: its container ended with exit code 1; restarted 4 times",
    );
  });

  it("treats a pod as healthy if its container stopped only because its node stopped", () => {
    const lastState = { terminated: { exitCode: 143, finishedAt: "2026-01-01T00:08:59Z" } };
    const pod = scheduledPod({}, { ready: true, state: running, restartCount: 2, lastState });
    const conditions = [{ type: "Ready", status: "True" }];
    const ready = { ...pod, status: { ...pod.status, conditions } };
    const startOf = (lastTimestamp: string): Event => ({
      ...event("Starting", "Starting kubelet."),
      involvedObject: { name: "node-1", uid: "node-1" },
      lastTimestamp,
    });
    expect(explainGivenPod([ready, NODE, startOf("2026-01-01T00:09:00Z")]).text).toMatch(
      /^is ready; /,
    );
    expect(explainGivenPod([ready, NODE, startOf("2026-01-01T00:01:00Z")]).text).toMatch(
      /^keeps crashing/,
    );
  });

  it.each([0, 143])("names the cure for a container that ended on request with %i", (code) => {
    const pod = scheduledPod({}, { state: terminatedState(code) });
    const annotations = { "sagong.dev/restart-policy": "no", "sagong.dev/run-request": "stop" };
    const answer = explainGivenPod([{ ...pod, metadata: { ...pod.metadata, annotations } }, NODE]);
    expect(answer).toMatchObject({ isWell: false, text: "is stopped on request" });
    expect(answer.help?.join()).toContain("sagong deploy");
  });

  const stopped = { terminated: { exitCode: 137, finishedAt: "2026-01-01T00:02:00Z" } };
  const creating = { state: { waiting: { reason: "ContainerCreating" } }, lastState: stopped };
  it.each([
    ["ended", { state: stopped }, "00:09:58", true],
    ["waiting", creating, "00:09:58", true],
    [
      "unready",
      { state: { running: { startedAt: "2026-01-01T00:09:59Z" } }, lastState: stopped },
      "00:09:58",
      true,
    ],
    ["ended", { state: stopped }, "00:01:00", undefined],
    ["ended", { state: stopped }, "00:03:00", undefined],
  ])(
    "expects a container that is %s (%j) to return after a node start at %s: %s",
    (_title, status, time, expected) => {
      const pod = scheduledPod({}, { ...status, containerID: "oci://a" });
      const start = {
        ...event("Starting", "Starting kubelet."),
        involvedObject: { name: "node-1", uid: "node-1" },
        lastTimestamp: `2026-01-01T${time}Z`,
      };
      expect(explainGivenPod([pod, NODE, start]).isTransient).toBe(expected);
    },
  );

  it.each([
    ["a restart of its node", "00:01:00", "00:08:18", /^is ready; /],
    ["an earlier restart of its node", "00:01:00", "00:05:00", /^keeps crashing/],
    ["the first start of its node", "00:08:19", "00:08:18", /^keeps crashing/],
  ])("judges a crash that follows %s", (_title, podStart, nodeStart, expected) => {
    const at = (time: string): string => `2026-01-01T${time}Z`;
    const terminated = { exitCode: 137, startedAt: at("00:08:20"), finishedAt: at("00:09:00") };
    const status = { ready: true, state: running, restartCount: 2, lastState: { terminated } };
    const pod = scheduledPod({}, status);
    const conditions = [{ type: "Ready", status: "True" }];
    const ready = { ...pod, status: { ...pod.status, conditions, startTime: at(podStart) } };
    const start = {
      ...event("Starting", "Starting kubelet."),
      involvedObject: { name: "node-1", uid: "node-1" },
      lastTimestamp: at(nodeStart),
    };
    expect(explainGivenPod([ready, NODE, start]).text).toMatch(expected);
  });

  it("treats a fixed pod as healthy once its uptime exceeds the earlier time between crashes", () => {
    const terminated = {
      exitCode: 1,
      startedAt: "2026-01-01T00:08:49Z",
      finishedAt: "2026-01-01T00:08:50Z",
    };
    const state = { restartCount: 4, lastState: { terminated } };
    const textAfter = (startedAt: string): string => {
      const pod = scheduledPod({}, { ready: true, state: { running: { startedAt } }, ...state });
      const conditions = [{ type: "Ready", status: "True" }];
      const ready = { ...pod, status: { ...pod.status, conditions } };
      return explainGivenPod([ready, NODE]).text;
    };
    expect(textAfter("2026-01-01T00:09:58Z")).toMatch(/^keeps crashing: /);
    expect(textAfter("2026-01-01T00:09:50Z")).toMatch(/^is ready; its container main was /);
  });

  it("finds no problem with a ready pod", () => {
    const pod = scheduledPod({}, { ready: true, state: running });
    const ready = {
      ...pod,
      status: { ...pod.status, conditions: [{ type: "Ready", status: "True" }] },
    };
    expect(explainGivenPod([ready, NODE])).toEqual({
      about: "pod/web",
      isWell: true,
      text: "is ready",
    });
  });
});
