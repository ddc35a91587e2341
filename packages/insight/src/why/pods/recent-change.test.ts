import { CONFIG_MAPS, PODS, SECRETS } from "@sagong/api";
import { eventDetailsAnnotations } from "@sagong/api/extensions";
import type { Event, Pod } from "@sagong/api/gen/core-v1";
import { changedFields } from "@sagong/api/patch";
import { nodeOf, podOf } from "@sagong/scheduler/testing";
import { expect, it } from "vitest";
import { groupIncidents } from "../../status/incidents.ts";
import type { PastChange } from "../questions.ts";
import { object } from "../testing/given-objects.ts";
import { explainFirstObject } from "../testing/why-of.ts";

const FAILED = "2026-01-01T00:09:00Z";
const conditions = [{ type: "Ready", status: "True" }];
const NODE = { apiVersion: "v1", kind: "Node", ...nodeOf("a"), status: { conditions } };

const ownerOf = (kind: string) => ({
  apiVersion: "apps/v1",
  kind,
  name: "web",
  uid: kind,
  controller: true,
});
const WORKLOAD = ["ReplicaSet", "Deployment"].map((kind) => ({
  apiVersion: "apps/v1",
  kind,
  metadata: {
    namespace: "default",
    name: "web",
    uid: kind,
    ownerReferences: kind === "ReplicaSet" ? [ownerOf("Deployment")] : [],
  },
}));

const SOURCES = [object(CONFIG_MAPS, "settings"), object(SECRETS, "key")];

function change(name: string, more: Partial<PastChange> = {}): PastChange {
  const fields = [{ field: `data.${name}`, before: "old", after: "new" }];
  const ms = Date.parse("2026-01-01T00:08:00Z");
  return { revision: 7, ms, author: "ann (kubectl)", what: "changed", fields, ...more };
}

/** Causes of a crash after `changes`, with their solutions. */
function explainCrashCauses(...given: Parameters<typeof explainCrash>) {
  const { causes } = explainCrash(...given);
  return causes?.map(({ about, text, help }) => [`${about} ${text}`, ...(help ?? [])]);
}

function explainCrash(
  changes: Readonly<Record<string, readonly PastChange[]>>,
  events: readonly Event[] = [],
  hasWorkload = false,
  annotations: Readonly<Record<string, string>> = {},
  log: readonly string[] = [],
) {
  const envFrom = [{ configMapRef: { name: "settings" } }, { secretRef: { name: "key" } }];
  const pod = podOf("web", { spec: { nodeName: "a", containers: [{ name: "main", envFrom }] } });
  const terminated = { exitCode: 1, finishedAt: FAILED };
  const status = {
    containerStatuses: [{ name: "main", restartCount: 2, state: { terminated } }],
  } as unknown as Pod["status"];
  const ownerReferences = hasWorkload ? [ownerOf("ReplicaSet")] : [];
  const metadata = { ...pod.metadata, ownerReferences, annotations };
  const crashed = { apiVersion: "v1", kind: "Pod", ...pod, metadata, status };
  return explainFirstObject(PODS, {
    objects: [crashed, NODE, ...SOURCES, ...events, ...(hasWorkload ? WORKLOAD : [])],
    changes,
    log,
  });
}

it("reports the change before a crash, its author, and how to undo it", () => {
  expect(explainCrashCauses({ settings: [change("url")] })).toEqual([
    [
      "configmap/settings was changed 60s before that by ann (kubectl): data.url: old → new",
      "if that change is the cause: sagong undo configmap/settings -n default",
    ],
  ]);
});

it("does not suggest an undo if the container exited because of a port conflict", () => {
  const taken = {
    apiVersion: "v1",
    kind: "Event",
    metadata: {
      annotations: eventDetailsAnnotations({ pod: "default/old", address: "0.0.0.0", port: "80" }),
    },
    involvedObject: { name: "web" },
    reason: "PortConflict",
    message:
      "Container main ended because port 80 is taken by pod default/old, which listens on 0.0.0.0:80.",
  } as Event;
  expect(explainCrashCauses({ settings: [change("url")] }, [taken])).toEqual([
    ["configmap/settings was changed 60s before that by ann (kubectl): data.url: old → new"],
  ]);
});

it("reports that a fix has not taken effect yet, instead of suggesting the undo again", () => {
  const ms = Date.parse("2026-01-01T00:09:30Z");
  const undo = change("url", { revision: 9, ms, author: "bob (sagong)" });
  expect(explainCrashCauses({ settings: [change("url"), undo] }, [], true)).toEqual([
    [
      "configmap/settings was changed 60s before that by ann (kubectl): data.url: old → new; bob (sagong) changed it again 30s ago, and the container has not started since",
      "wait: the container starts again at most 5 minutes after its end",
      "for a new pod at once: kubectl delete pod/web -n default",
    ],
  ]);
});

it("suggests undoing the faulty change even after later changes, and hides secret values", () => {
  const later = change("other", { revision: 9, ms: Date.parse("2026-01-01T00:09:30Z") });
  const secret = (word: string) => ({ kind: "Secret", data: { word } });
  const fields = changedFields(secret("old"), secret("new"));
  expect(explainCrashCauses({ key: [change("word", { fields }), later] })).toEqual([
    [
      "secret/key was changed 60s before that by ann (kubectl): data.word",
      "if that change is the cause: sagong undo secret/key -n default --to 6",
    ],
  ]);
});

it("names the files that sagong dev has updated since the last change", () => {
  const updateAnnotation = (time: string) => ({
    "sagong.dev/updated-files": `2026-01-01T00:${time}Z server.js\n2026-01-01T00:09:30Z later.js`,
  });
  const settings = [change("url")];
  expect(explainCrashCauses({ settings }, [], false, updateAnnotation("08:58"))).toEqual([
    ["pod/web got new files from sagong dev 2s before that: server.js"],
  ]);
  expect(
    explainCrashCauses({ settings }, [], false, updateAnnotation("09:00.400"))?.flat(),
  ).toEqual(["pod/web got new files from sagong dev just before that: server.js"]);
  expect(
    explainCrashCauses({ settings }, [], false, updateAnnotation("07:00"))?.flat()[0],
  ).toContain("configmap/settings was changed 60s before that");
});

const RESTARTS = ["kubectl.kubernetes.io/restartedAt", "sagong.dev/configuration"];

it.each(RESTARTS)("does not treat a restart by %s as a change", (annotation) => {
  const after = { [annotation]: "now" };
  const restart = { field: "spec.template.metadata.annotations", after };
  const fields = [{ field: "data.url", before: "a", after: "b" }];
  const url = change("url", { fields, ms: Date.parse("2026-01-01T00:07:00Z") });
  const found = explainCrashCauses(
    { settings: [url], web: [change("", { fields: [restart] })] },
    [],
    true,
  );
  expect(found?.map(([text]) => text)).toEqual([
    "configmap/settings was changed 2m before that by ann (kubectl): data.url: a → b",
  ]);
  const changed = { field: "spec.template.spec.containers[main].image", before: "1", after: "2" };
  const image = change("", { fields: [restart, changed] });
  expect(explainCrashCauses({ settings: [url], web: [image] }, [], true)?.flat()).toContain(
    "deployment/web was changed 60s before that by ann (kubectl): spec.template.spec.containers[main].image: 1 → 2",
  );
});

it.each([
  ["just created", change("url", { what: "created" })],
  ["changed long before", change("url", { ms: Date.parse("2025-12-31T00:00:00Z") })],
  ["changed after the crash", change("url", { ms: Date.parse("2026-01-01T00:09:30Z") })],
])("does not blame settings that were %s", (_, one) => {
  expect(explainCrashCauses({ settings: [one] }) ?? []).toEqual([]);
});

it("does not blame a change made while the container was already crashing", () => {
  const backOff = {
    apiVersion: "v1",
    kind: "Event",
    metadata: {},
    involvedObject: { name: "web" },
    reason: "BackOff",
    firstTimestamp: "2026-01-01T00:07:00Z",
  } as Event;
  expect(explainCrashCauses({ settings: [change("url")] }, [backOff]) ?? []).toEqual([]);
});

it("finds the time of the first crash from all events, and ignores crashes before a recovery", () => {
  const backOff = (firstTimestamp: string, lastTimestamp: string) =>
    ({
      apiVersion: "v1",
      kind: "Event",
      metadata: {},
      involvedObject: { name: "web" },
      reason: "BackOff",
      firstTimestamp,
      lastTimestamp,
    }) as Event;
  const ms = Date.parse("2025-12-31T23:49:00Z");
  const earlier = change("url", { ms });
  const restarted = [
    backOff("2026-01-01T00:08:00Z", "2026-01-01T00:09:00Z"),
    backOff("2025-12-31T23:50:00Z", "2026-01-01T00:04:00Z"),
  ];
  const later = change("name", { revision: 9 });
  expect(explainCrashCauses({ settings: [earlier, later] }, restarted)?.[0]?.[0]).toContain(
    "data.url",
  );
  const recovered = [restarted[0]!, backOff("2025-12-31T23:50:00Z", "2025-12-31T23:52:00Z")];
  expect(explainCrashCauses({ settings: [earlier, later] }, recovered)?.[0]?.[0]).toContain(
    "data.name",
  );
});

it("advises correcting the Compose file, and hides the annotations derived from that file", () => {
  const template = (revision: string, image: string) => {
    const annotations = { "sagong.dev/revision": revision, "sagong.dev/names": revision };
    const spec = { containers: [{ name: "main", image }] };
    return { kind: "Deployment", spec: { template: { metadata: { annotations }, spec } } };
  };
  const web = [change("", { fields: changedFields(template("a", "1"), template("b", "2")) })];
  const annotations = { "sagong.dev/revision": "b" };
  const advice = "correct the Compose file";
  expect(explainCrashCauses({ web }, [], true, annotations)?.flat()).toEqual([
    expect.stringMatching(/\(kubectl\): spec.template.spec.containers\[\w+\].image: 1 → 2$/),
    advice,
  ]);
  expect(
    explainCrashCauses({ settings: [change("url")] }, [], true, annotations)?.flat(),
  ).toContain(advice);
});

it.each([
  ["a Compose file", [], { "sagong.dev/revision": "b" }],
  ["a corrected object", [change("url", { revision: 9, ms: Date.parse(FAILED) + 1_000 })], {}],
])("an incident names the crash, not only the change of %s", (_, later, annotations) => {
  const changes = { settings: [change("url"), ...later] };
  const answer = explainCrash(changes, [], true, annotations, ["cannot open data.url: new"]);
  expect(answer.causes?.[0]?.isGuess).toBeUndefined();
  expect(groupIncidents([answer])).toMatchObject([
    { cause: { exitCode: 1, causes: [{ about: "configmap/settings" }] } },
  ]);
});
