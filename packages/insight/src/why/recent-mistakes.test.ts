/** Tests mistakes whose effects appear at another object than the one that was changed. */
import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  INGRESSES,
  type KubeObject,
  type Resource,
  SECRETS,
  SERVICES,
  type Stored,
} from "@sagong/api";
import { describe, expect, it } from "vitest";
import { allHelp, type Answer, firstCause } from "./answer.ts";
import { explain } from "./explain.ts";
import { explainAll } from "./explain-all.ts";
import { explainUrl } from "./explain-url.ts";
import type { PastChange, Reply } from "./questions.ts";
import { findStaleWorkloads } from "./pods/links/stale-variables.ts";
import { findDoubts } from "./remarks.ts";
import { object, READY, sentencesOf } from "./testing/given-objects.ts";
import { pastChange, service, shop, type ShopChanges, workload } from "./testing/given-shop.ts";
import { judgeCluster } from "./testing/why-of.ts";

function explainWeb(resource: Resource, changes: ShopChanges): Answer {
  const cluster = shop(changes);
  const found = cluster.objects.find(
    ({ kind, metadata }) => kind === resource.kind && metadata.name === "web",
  );
  return judgeCluster(cluster, (facts) => explain(facts, resource, found as Stored));
}

function followApi(changes: ShopChanges): Answer {
  const place = { host: "shop.example.com", port: undefined, path: "/api", query: new Map() };
  const url = { ...place, text: "url", scheme: "https", namespace: "default" } as const;
  return judgeCluster(shop(changes), (facts) => explainUrl(facts, url, () => undefined));
}

function surveyProblems(changes: ShopChanges, replies?: Map<string, Reply>): readonly Answer[] {
  const answers = judgeCluster(shop(changes), (facts) => explainAll(facts, "default"), replies);
  return answers.filter(({ isWell }) => !isWell);
}

function runningWeb(container: object): KubeObject[] {
  const state = { running: { startedAt: "2026-01-01T00:00:00Z" } };
  const containerStatuses = [{ name: "main", ready: true, restartCount: 0, state }];
  const [deployment, set, pod] = workload("web", { containers: [{ name: "main", ...container }] });
  return [deployment!, set!, { ...pod!, status: { ...READY, containerStatuses } } as KubeObject];
}

describe("a selector that matches several workloads", () => {
  const widened = (webPort: number): ShopChanges => ({
    objects: [
      ...["db", "web"].flatMap((app) => {
        const pod = workload(app, {})[2]!;
        return { ...pod, metadata: { ...pod.metadata, labels: { app, part: "shop" } } };
      }),
      service("web", 80, { selector: { part: "shop" } }),
    ],
    listenersByPod: {
      "db-1-x": [{ protocol: "TCP", address: "::", port: 5432 }],
      "web-1-x": [{ protocol: "TCP", address: "::", port: webPort }],
    },
    changes: { web: [pastChange({ fields: [{ field: "spec.selector.app", before: "web" }] })] },
    resources: [SERVICES, INGRESSES],
  });

  it("is the cause if only some of them listen on the port", () => {
    const answer = explainWeb(SERVICES, widened(8080));
    expect(answer).toMatchObject({
      field: "spec.selector",
      text: "selects the pods of several workloads, and only some answer at its port 80: those of deployment/web do, those of deployment/db do not",
    });
    expect(allHelp(answer)[0]).toContain("sagong undo service/web");
    expect(allHelp(answer).join()).not.toContain("5432");
  });

  it("makes only some requests to a URL fail", () => {
    const answer = followApi(widened(8080));
    expect(sentencesOf(answer).join()).toContain("service/web, where only some pods answer");
    expect(allHelp(answer)[0]).toContain("sagong undo service/web");
  });

  it("gets no advice to use the port of one of them", () => {
    const answer = explainWeb(SERVICES, widened(3000));
    expect(answer.isWell).toBe(false);
    expect(allHelp(answer).join()).not.toContain("targetPort: ");
  });

  it("is no problem if all of them listen", () => {
    expect(explainWeb(SERVICES, { ...widened(8080), listenersByPod: {} }).isWell).toBe(true);
  });
});

describe("several changes before a crash", () => {
  const names = ["theme", "texts"];
  const envFrom = names.map((name) => ({ configMapRef: { name } }));
  const terminated = { exitCode: 1, finishedAt: "2026-01-01T00:09:00Z" };
  const objects = [
    ...names.map((name) => object(CONFIG_MAPS, name)),
    ...workload(
      "web",
      { containers: [{ name: "main", envFrom }] },
      { containerStatuses: [{ name: "main", restartCount: 2, state: { terminated } }] },
    ),
  ];
  const bad = pastChange({
    fields: [{ field: "data.THEME", before: '{"colour":"red"}', after: "{colour:blue}" }],
  });
  const fields = [{ field: "data.GREETING", before: "hi", after: "welcome" }];
  const innocent = pastChange({ revision: 8, ms: bad.ms + 3_000, author: "bob", fields });
  const PARSE_ERROR = [
    "<anonymous_script>:1",
    "{colour:blue}",
    " ^",
    "",
    "SyntaxError: Expected property name",
  ];
  const causeOf = (
    log: readonly string[],
    changes: Record<string, PastChange[]> = { theme: [bad], texts: [innocent] },
  ) => firstCause(explainWeb(DEPLOYMENTS, { objects, log, changes }));

  it("blames the one whose new value is in the log", () => {
    expect(causeOf(PARSE_ERROR).about).toBe("configmap/theme");
    expect(causeOf(PARSE_ERROR, { theme: [bad, innocent] }).text).toContain("by ann: data.THEME");
  });

  it("prefers the one that the error names to one that the program merely prints", () => {
    expect(causeOf(["greeting is welcome", "Error: THEME is invalid"]).about).toBe(
      "configmap/theme",
    );
  });

  it("names all as guesses if the log speaks of none", () => {
    expect(causeOf(["Error: out of luck"]).causes).toMatchObject([
      { about: "configmap/texts", isGuess: true },
      { about: "configmap/theme", isGuess: true },
    ]);
  });
});

describe("a secret that has changed since a container started", () => {
  const secret = (word: string, time = "2026-01-01T00:05:00Z") => ({
    ...object(SECRETS, "login", { metadata: { managedFields: [{ time }] } }),
    data: { word },
  });
  const from = (word: string, more: Partial<PastChange> = {}) =>
    pastChange({ fields: [{ field: "data.word", isHidden: true }], before: secret(word), ...more });
  const cluster = (now: KubeObject, ...login: PastChange[]): ShopChanges => ({
    objects: [...runningWeb({ envFrom: [{ secretRef: { name: "login" } }] }), now],
    changes: { login },
  });
  const surveyDoubts = (changes: ShopChanges) =>
    findDoubts(judgeCluster(shop(changes), (facts) => explainAll(facts, "default"))).map(
      ({ about }) => about,
    );
  const staleIn = (changes: ShopChanges) =>
    judgeCluster(shop(changes), (facts) =>
      findStaleWorkloads(facts, SECRETS, { namespace: "default", name: "login" }),
    );

  it.each([
    ["changed", [from("a")]],
    [
      "created again",
      [from("a", { what: "deleted", fields: [] }), pastChange({ what: "created" })],
    ],
  ])("is a doubt in a survey too if it was %s", (_, changes) => {
    const rotated = cluster(secret("b"), ...changes);
    expect(findDoubts([explainWeb(DEPLOYMENTS, rotated)])).toMatchObject([
      { about: "secret/login" },
    ]);
    expect(surveyDoubts(rotated)).toEqual(["secret/login"]);
    expect(surveyProblems(rotated)).toEqual([]);
    expect(staleIn(rotated)).toEqual(["deployment/web"]);
  });

  it("is found by a survey if only the older of two pods has the old value", () => {
    const { objects = [], ...rest } = cluster(secret("b"), from("a"));
    const old = objects[2]!;
    const creationTimestamp = "2026-01-01T00:06:00Z";
    const young = { ...old, metadata: { ...old.metadata, creationTimestamp }, status: READY };
    const second = { ...old, metadata: { ...old.metadata, name: "web-1-y" } };
    expect(surveyDoubts({ ...rest, objects: [...objects, young, second] })).toEqual([
      "secret/login",
    ]);
  });

  it("is found if another pod has restarted since", () => {
    const { objects = [], ...rest } = cluster(secret("b"), from("a"));
    const old = objects[2]!;
    const status = {
      ...READY,
      containerStatuses: [{ name: "main", ready: true, restartCount: 1 }],
    };
    const restarted = { ...old, metadata: { ...old.metadata, name: "web-1-y" }, status };
    expect(surveyDoubts({ ...rest, objects: [...objects, restarted] })).toEqual(["secret/login"]);
  });

  it("is no problem if it has the value of that start again", () => {
    const restored = cluster(secret("a"), from("a"), from("b"));
    expect(explainWeb(DEPLOYMENTS, restored).isWell).toBe(true);
    expect(surveyDoubts(restored)).toEqual([]);
    expect(staleIn(restored)).toEqual([]);
  });

  it("costs a survey no request if it was last written before that start", () => {
    const replies = new Map<string, Reply>();
    expect(surveyProblems(cluster(secret("a", "2025-12-31T00:00:00Z")), replies)).toEqual([]);
    expect([...replies.keys()].join()).not.toContain("history of");
  });
});

describe("a URL that has lost its rule", () => {
  const ingress = (host: string, path = "/api") => {
    const backend = { service: { name: "web", port: { number: 80 } } };
    const rules = [{ host, http: { paths: [{ path, pathType: "Prefix", backend }] } }];
    return object(INGRESSES, "shop", { spec: { ingressClassName: "sagong", rules } }) as Stored;
  };
  const follow = (after: Stored | undefined, before = ingress("shop.example.com")) =>
    followApi({
      ...(after ? { objects: [after] } : { without: ["Ingress/shop"] }),
      edits: [{ ...pastChange({}), before, after }],
    });

  it.each([
    ["changed it 5m ago; it then had shpo.example.com/api", ingress("shpo.example.com")],
    ["changed it 5m ago; it then had shop.example.com/apo", ingress("shop.example.com", "/apo")],
    ["deleted it 5m ago", undefined],
  ])("names who %s", (text, after) => {
    const answer = follow(after);
    expect(firstCause(answer)).toMatchObject({
      about: "ingress/shop",
      text: `had a rule for shop.example.com/api until ann ${text}`,
    });
    expect(allHelp(answer)).toEqual([
      "if that change is a mistake: sagong undo ingress/shop -n default",
    ]);
  });

  it("does not blame a change of other hosts", () => {
    const answer = follow(ingress("a.example.com"), ingress("b.example.com"));
    expect(allHelp(answer)).toEqual(["use a host that has a rule: a.example.com"]);
  });
});

describe("a service that was created again after a container started", () => {
  const db = (clusterIP: string): KubeObject => {
    const one = service("db", 5432, { clusterIP });
    return { ...one, metadata: { ...one.metadata, creationTimestamp: "2026-01-01T00:05:00Z" } };
  };
  const cluster = (args: readonly string[], address: string): ShopChanges => ({
    objects: [...runningWeb({ args }), db(address)],
    changes: {
      db: [
        pastChange({ what: "deleted", before: db("10.96.0.5") }),
        pastChange({ what: "created" }),
      ],
    },
  });
  const ARGS = ["--db=$(DB_SERVICE_HOST)"];

  it("is a problem if the container's arguments use its variable", () => {
    expect(surveyProblems(cluster(ARGS, "10.96.0.6")).map((one) => firstCause(one).text)).toEqual([
      "was created again 5m ago by ann with the address 10.96.0.6, but the running pods still have 10.96.0.5 in DB_SERVICE_HOST",
    ]);
  });

  it("is a remark if nothing shows that the variable is used", () => {
    const answer = explainWeb(DEPLOYMENTS, cluster([], "10.96.0.6"));
    expect(answer.isWell).toBe(true);
    expect(sentencesOf(answer).join()).toContain("DB_SERVICE_HOST");
  });

  it("is not mentioned if it has its former address", () => {
    expect(sentencesOf(explainWeb(DEPLOYMENTS, cluster(ARGS, "10.96.0.5")))).toHaveLength(1);
  });
});
