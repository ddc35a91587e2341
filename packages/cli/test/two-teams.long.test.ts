/**
 * Two teams share one cluster. Each team can use Sagong's own features in its namespace, and cannot
 * read or change anything that belongs to the other team. Every name and value of the team "red"
 * contains a marker.
 */
import { readFileSync } from "node:fs";
import { DEPLOYMENTS, NAMESPACES, SECRETS } from "@sagong/api";
import { assertDefined } from "@sagong/base";
import { markdownTable } from "@sagong/base/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { COMMANDS } from "../src/commands.ts";
import { annotateCommand } from "../src/objects/annotate.ts";
import { applyCommand } from "../src/objects/apply.ts";
import { deleteCommand } from "../src/objects/delete.ts";
import { describeCommand } from "../src/objects/describe.ts";
import { diffCommand } from "../src/objects/diff.ts";
import { getCommand } from "../src/objects/get.ts";
import { historyCommand } from "../src/objects/history.ts";
import { planCommand } from "../src/objects/plan.ts";
import { topCommand } from "../src/objects/top.ts";
import { undoCommand } from "../src/objects/undo.ts";
import { whatIfCommand } from "../src/objects/what-if.ts";
import { whyCommand } from "../src/objects/why.ts";
import { type ObjectsCluster, openObjectsCluster } from "./objects-cluster.ts";
import {
  addSharedNode,
  addTeam,
  applyAsAdmin,
  toListJson,
  bindingOf,
  logIn,
  type Member,
  SHARED_NODE,
  startPods,
} from "./team-cluster.ts";

const PAGE = readFileSync(new URL("../../../docs/operate/access.md", import.meta.url), "utf8");
const MARKER = "crimson";
const SHOWN = new RegExp(`${MARKER}|${btoa(MARKER).slice(0, 8)}`);

const secret = (name: string, labels = {}): object => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name, labels },
  data: { password: btoa(name) },
});

function deployment(name: string, more: object = {}): object {
  const securityContext = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
  };
  const containers = [{ name, image: name, securityContext }];
  const spec = {
    nodeSelector: { pool: "shared" },
    priorityClassName: "usual",
    containers,
    ...more,
  };
  const labels = { app: name };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

let cluster: ObjectsCluster;
const members: Member[] = [];
let red: Member;
let blue: Member;
/** A revision at which both teams had all their objects. */
let then: string;

async function logInMember(namespace: string, user: string, query?: string): Promise<Member> {
  const member = await logIn(cluster, { user, namespace, ...(query ? { query } : {}) });
  members.push(member);
  return member;
}

async function currentRevision(): Promise<string> {
  return (await cluster.client.list(SECRETS)).metadata.resourceVersion ?? "";
}

beforeAll(async () => {
  cluster = await openObjectsCluster();
  await addSharedNode(cluster);
  const usual = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", value: 5 };
  await applyAsAdmin(cluster, { ...usual, metadata: { name: "usual" } });
  await addTeam(cluster, "red", "red-user");
  await addTeam(cluster, "blue", "blue-user");
  [red, blue] = [await logInMember("red", "red-user"), await logInMember("blue", "blue-user")];
  for (const [member, name] of [
    [red, MARKER],
    [blue, "web"],
  ] as const) {
    const objects = [secret(name), secret(`${name}-old`), deployment(name)];
    const { code, err } = await member.run(applyCommand, "--atomic -f -", ...objects);
    if (code !== 0) throw new Error(err);
  }
  await Promise.all([startPods(cluster, "red"), startPods(cluster, "blue")]);
  then = await currentRevision();
  await red.run(deleteCommand, `secret ${MARKER}-old`);
  await blue.run(deleteCommand, "secret web-old");
}, 120_000);

afterAll(async () => {
  await Promise.all(members.map((member) => member.close()));
  await cluster.close();
});

describe("a team with the edit role in its namespace", () => {
  it("can run plan, and is told which objects the plan could not read", async () => {
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { ports: [{ port: 80 }] },
    };
    const changed = deployment("web", { hostname: "new" });
    const { code, out } = await blue.run(planCommand, "-f -", changed, service);
    expect(out).toContain("deployment/web: 1 new (unknown-node: 1); 1 gone (shared-node: 1)");
    expect(out).toMatch(/permission is missing: nodes, objects of other namespaces, /);
    expect(out).toContain("Every new pod is assumed to find a node");
    expect(out).not.toMatch(SHOWN);
    expect(code).toBe(0);
    const broken = deployment("web", { volumes: [{ name: "a", configMap: { name: "none" } }] });
    expect(await blue.run(planCommand, "-f -", broken)).toMatchObject({ code: 3 });
  });

  it("can run what-if to see how a drain and a scale-up affect its own pods", async () => {
    const words = `--drain ${SHARED_NODE} --scale deployment/web=3`;
    const { out } = await blue.run(whatIfCommand, words);
    expect(out).toContain("deployment/web: 3 new (unknown-node: 3); 1 gone (shared-node: 1)");
    expect(out).not.toMatch(SHOWN);
    expect((await blue.run(whatIfCommand, "--drain node-1")).err).toContain("is forbidden");
  });

  it("undoes its own incident", async () => {
    const since = await currentRevision();
    const service = { apiVersion: "v1", kind: "Service", spec: { ports: [{ port: 80 }] } };
    await blue.run(applyCommand, "-f -", { ...service, metadata: { name: "brief" } });
    const existed = await currentRevision();
    await blue.run(deleteCommand, "service/brief");
    for (const [when, step] of [
      [existed, "is created again"],
      [since, "is deleted"],
    ]) {
      const { code, out } = await blue.run(undoCommand, `--since ${when} --by blue-user --yes`);
      expect([code, out]).toEqual([0, expect.stringContaining(`service/brief ${step}`)]);
    }
  });

  it("diffs its namespace against history, and skips types that it may not read", async () => {
    const { code, out, err } = await blue.run(diffCommand, `--at ${then}`);
    expect(out).toContain("web-old");
    expect(err).toMatch(/^Not compared, because permission is missing: .*rolebindings/);
    expect(code).toBe(1);
  });

  it("reads its own namespace, but cannot change it or read another", async () => {
    expect(await blue.run(getCommand, "namespace blue")).toMatchObject({ code: 0 });
    expect((await blue.run(annotateCommand, "namespace blue a=b")).err).toContain("is forbidden");
    expect((await blue.run(getCommand, "namespace red")).err).toContain("is forbidden");
  });

  it("can use only its own host names under the policy in docs/operate/access.md", async () => {
    const [, stdin = ""] = /```yaml\n(.*?)```/s.exec(PAGE) ?? [];
    expect(await cluster.run(applyCommand, "-f -", { stdin })).toMatchObject({ code: 0 });
    const errorOf = async (apiVersion: string, kind: string, spec: object): Promise<string> => {
      const object = { apiVersion, kind, metadata: { name: "trial" }, spec };
      return (await blue.run(applyCommand, "--dry-run=server -f -", object)).err;
    };
    const ingress = (spec: object) => errorOf("networking.k8s.io/v1", "Ingress", spec);
    const service = (spec: object) => errorOf("v1", "Service", { ports: [{ port: 80 }], ...spec });
    const [own, other] = ["a.blue.example.com", "a.red.example.com"];
    const refusal = "needs a host that ends with .blue.example.com";
    await expect.poll(() => ingress({ rules: [{ host: other }] })).toContain(refusal);
    const rules = [{ host: own }];
    const defaultBackend = { service: { name: "web", port: { number: 80 } } };
    for (const spec of [
      { rules: [{}] },
      { defaultBackend },
      { rules, tls: [{ hosts: [other], secretName: "a" }] },
      { rules, tls: [{ secretName: "a" }] },
    ])
      expect(await ingress(spec)).toContain(refusal);
    expect(await ingress({ rules, tls: [{ hosts: [own], secretName: "a" }] })).toBe("");
    expect(await service({ externalIPs: ["192.0.2.1"] })).toContain("externalIPs are not allowed");
    expect(await service({})).toBe("");
  });

  it("can run why on a pending pod, and is told that it may not read the nodes", async () => {
    await blue.run(applyCommand, "-f -", deployment("far", { nodeSelector: { pool: "none" } }));
    const runWhy = () => blue.run(whyCommand, "deployment/far");
    await expect
      .poll(async () => (await runWhy()).out)
      .toContain("didn't match Pod's node affinity");
    expect((await runWhy()).err).toContain("Cannot read nodes");
    await blue.run(deleteCommand, "deployment far");
  });

  it("cannot exceed a quota that the same atomic apply creates, even if the quota is listed last", async () => {
    const quota = {
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { name: "few" },
      spec: { hard: { secrets: "2" } },
    };
    const stdin = toListJson([secret("a"), secret("b"), quota]);
    const { err } = await cluster.run(applyCommand, "--atomic -n blue -f -", { stdin });
    expect(err).toMatch(/nothing was applied: .*exceeded quota: few/);
  });
});

describe("a team cannot see the other team's data", () => {
  const versionsOfRed = async (): Promise<unknown> =>
    (await cluster.client.list(SECRETS, { namespace: "red" })).items;

  it("through commands", async () => {
    const before = await versionsOfRed();
    const inRed = [
      [getCommand, `secrets,pods,events --at ${then}`],
      [historyCommand, `secret/${MARKER}`],
      [undoCommand, `secret/${MARKER}-old`],
      [diffCommand, `--at ${then}`],
      [whyCommand, `deployment/${MARKER}`],
      [whatIfCommand, `--scale deployment/${MARKER}=0`],
      [planCommand, "-f -"],
      [applyCommand, "--atomic --server-side -f -"],
      [topCommand, "pods"],
    ] as const;
    for (const [command, words] of inRed) {
      const { code, out, err } = await blue.run(command, `${words} -n red`, secret(MARKER));
      expect({ words, out, isRefused: code > 0 && /forbidden/i.test(err) }).toEqual({
        words,
        out: "",
        isRefused: true,
      });
    }
    for (const [command, words] of [
      [getCommand, `all,events -A --at ${then}`],
      [getCommand, "events"],
      [whyCommand, " -A"],
      [describeCommand, "deployment web"],
      [topCommand, "pods -A"],
    ] as const) {
      const { out, err } = await blue.run(command, words);
      expect(out + err).not.toMatch(SHOWN);
    }
    expect(await versionsOfRed()).toEqual(before);
  });

  it("through API requests, which do not even reveal whether an object exists", async () => {
    const ofRed = "/api/v1/namespaces/red/secrets";
    const paths = [
      "/api/v1/secrets",
      "/api/v1/namespaces",
      "/api/v1/events",
      ofRed,
      `${ofRed}/NAME`,
    ];
    const asks = [
      ...["/sagong/history", `/sagong/at/${then}`].flatMap((past) =>
        paths.map((path) => (name: string) => blue.ask(past + path.replace("NAME", name))),
      ),
      () => blue.ask("/metrics"),
      () => blue.ask("/apis/metrics.k8s.io/v1beta1/pods"),
      () => blue.ask("/api/v1/nodes/node-1/proxy/stats/listeners/red/pod"),
      ...["PATCH", "DELETE"].map((method) => (name: string) => {
        const contentType = "application/merge-patch+json";
        const requests = [{ method, path: `${ofRed}/${name}`, contentType, body: {} }];
        return blue.ask("/sagong/transaction", { requests });
      }),
    ];
    for (const ask of asks) {
      const [existing, missing] = [await ask(MARKER), await ask("missing")];
      expect(existing).toMatch(/^403 /);
      expect(existing.replace(MARKER, "missing")).toBe(missing);
    }
    const own = "/api/v1/namespaces/blue/secrets";
    const body = { metadata: { namespace: "red", name: "planted" } };
    const requests = [{ method: "POST", path: own, body }];
    expect(await blue.ask("/sagong/transaction", { requests })).toMatch(/^400 /);
    expect(await blue.ask(`/sagong/history${own}/..%2Fred%2F${MARKER}`)).toMatch(/^400 /);
    expect(await blue.ask(`/sagong/history${own}`)).toMatch(
      /^{"deletions":\[{[^}]*"web-old"[^}]*}]}$/,
    );
  });

  it("through the object service", async () => {
    const key = { namespace: "red", name: MARKER };
    const { grpc } = blue;
    for (const call of [
      () => grpc.get(SECRETS, key),
      () => grpc.list(SECRETS),
      () => grpc.list(SECRETS, { namespace: "red" }),
      () => grpc.list(NAMESPACES, { namespace: "blue" }),
      () => grpc.watch(SECRETS)[Symbol.asyncIterator]().next(),
      () => grpc.create(SECRETS, { metadata: { namespace: "red", name: "planted" } }),
      () => grpc.update(SECRETS, { metadata: key }),
      () => grpc.patch(DEPLOYMENTS, key, {}, { type: "merge", subresource: "scale" }),
      () => grpc.delete(SECRETS, key),
    ]) {
      await expect(call()).rejects.toMatchObject({ reason: "Forbidden" });
    }
    const own = { namespace: "blue", name: "web" };
    const outside = grpc.get(SECRETS, { ...own, name: `../red/${MARKER}` });
    await expect(outside).rejects.toThrow(/not found|invalid/);
    const moved = grpc.patch(SECRETS, own, { metadata: key }, { type: "merge" });
    await expect(moved).rejects.toThrow(/does not match|immutable/);
    expect((await grpc.get(SECRETS, own)).data).toEqual({ password: btoa("web") });
  });

  it("through the console", async () => {
    const before = await versionsOfRed();
    const place = { type: "secrets", namespace: "red", name: MARKER };
    const edit = {
      before: JSON.stringify(secret(MARKER)),
      after: JSON.stringify(secret(MARKER, { a: "b" })),
    };
    for (const name of ["why", "events", "topology", "changes"]) {
      expect(`${name}: ${await blue.call(name, place)}`).toMatch(/: 40[03] .*forbidden/);
    }
    for (const kind of ["edit", "delete", "undo"]) {
      const intent = { kind, place, places: [place], ...edit, revision: Number(then) };
      expect(`${kind}: ${await blue.call("preview", intent)}`).toContain("forbidden");
    }
    const node = { type: "nodes", name: SHARED_NODE };
    for (const [name, asked] of [
      ["timeline", { hours: 1 }],
      ["timeline", { hours: 1, namespace: "red" }],
      ["preview", { kind: "undoSince", sinceMs: 0 }],
      ["deleted", {}],
      ["preview", { kind: "drain", places: [node] }],
      ["topology", node],
      ["nodeUse", node],
      ["storeKeys", { prefix: "/registry/" }],
    ] as const) {
      expect(await blue.call(name, asked)).not.toMatch(SHOWN);
    }
    expect(await blue.call("deleted", {})).toContain("web-old");
    expect(await versionsOfRed()).toEqual(before);
  });
});

describe("docs/operate/access.md", () => {
  const USERS = {
    anonymous: "system:anonymous",
    "local user": "system:anonymous",
    pod: "system:serviceaccount:blue:default",
    view: "viewer",
    edit: "blue-user",
  };

  const lines = markdownTable(PAGE, "Commands").flatMap(({ names, cells }) =>
    names.map((line) => ({ line, cells })),
  );

  beforeAll(async () => {
    await applyAsAdmin(cluster, bindingOf("blue", "viewer", "ClusterRole", "view"));
    await blue.run(annotateCommand, "deployment web changed=yes");
  });

  it.each(lines)("correctly describes the result of $line", async ({ line, cells }) => {
    const [name = "", ...words] = line.split(" ");
    const command = await assertDefined(COMMANDS.get(name), "the page names a command")();
    const stdin = toListJson([secret("new")]);
    const found = new Map<string, string>();
    for (const user of new Set(Object.values(USERS))) {
      const args = [...words, "-n", "blue", `--as=${user}`];
      const { code, err } = await cluster.run(command, args, { stdin });
      found.set(user, code === 0 ? "yes" : /forbidden/i.test(err) ? "no" : err);
    }
    const columns = Object.entries(USERS).map(([column, user]) => [column, found.get(user)]);
    expect(cells).toMatchObject(Object.fromEntries(columns));
  });
});

describe("narrow permissions", () => {
  const role = (name: string, rule: object): object => ({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "Role",
    metadata: { namespace: "red", name },
    rules: [
      { apiGroups: [""], resources: ["secrets"], verbs: ["list"], resourceNames: ["mine"] },
      rule,
    ],
  });

  it("reveal only deletions that match the selector, and never a subresource's parent object", async () => {
    const scale = { apiGroups: ["apps"], resources: ["deployments/scale"], verbs: ["get"] };
    await applyAsAdmin(cluster, role("narrow", scale), bindingOf("red", "guest", "Role", "narrow"));
    await red.run(applyCommand, "-f -", secret("mine", { shared: "yes" }));
    await red.run(deleteCommand, "secret mine");
    const byName = "?fieldSelector=metadata.name%3Dmine";
    const guest = await logInMember("red", "guest", byName);
    const deletions = "/sagong/history/api/v1/namespaces/red/secrets";
    for (const answer of [
      await guest.ask(deletions + byName),
      await red.ask(`${deletions}?labelSelector=shared`),
    ]) {
      expect(JSON.parse(answer)).toMatchObject({ deletions: [{ name: "mine" }] });
    }
    const part = `/apis/apps/v1/namespaces/red/deployments/${MARKER}/scale`;
    expect(await guest.ask(`/sagong/history${part}`)).toBe("405 no history is kept of scale");
    expect(await guest.ask(`/sagong/at/${then}${part}`)).toContain('"kind":"Scale"');
  });
});

describe("a namespace that is deleted and created again for another team", () => {
  it("shows its earlier history only to users with cluster-wide permissions", async () => {
    const beforeAny = await currentRevision();
    await addTeam(cluster, "shop", "first");
    const first = await logInMember("shop", "first");
    await first.run(applyCommand, "-f -", secret(MARKER), {
      ...secret(MARKER),
      metadata: { name: "db" },
    });
    const earlier = await currentRevision();
    expect(await cluster.run(deleteCommand, "namespace shop")).toMatchObject({ code: 0 });
    const between = await currentRevision();
    await addTeam(cluster, "shop", "second");
    const second = await logInMember("shop", "second");
    await second.run(applyCommand, "-f -", secret("db"));

    const secrets = "/api/v1/namespaces/shop/secrets";
    for (const path of [secrets, `${secrets}/db`]) {
      expect(await second.ask(`/sagong/at/${earlier}${path}`)).toMatch(/^403 .*another namespace/);
    }
    expect(await second.ask(`/sagong/at/${beforeAny}${secrets}`)).toContain('"items":[]');
    expect(await second.ask(`/sagong/history${secrets}`)).toBe('{"deletions":[]}');
    expect(await second.ask(`/sagong/history${secrets}/${MARKER}`)).toMatch(/^404 /);
    for (const query of ["", "?limit=1&before=latest", `?before=${Number(earlier) + 1}`]) {
      expect(await second.ask(`/sagong/history${secrets}/db${query}`)).not.toMatch(SHOWN);
    }
    expect(JSON.parse(await second.ask(`/sagong/history${secrets}/db`))).toMatchObject({
      changes: [{ user: "second" }],
    });
    for (const words of [`secret/${MARKER}`, `secret/db --to ${earlier}`]) {
      expect(await second.run(undoCommand, words)).toMatchObject({ code: 1 });
    }
    expect(await second.run(diffCommand, `--at ${earlier}`)).toMatchObject({ code: 2, out: "" });
    const exact = `${secrets}?resourceVersion=${earlier}&resourceVersionMatch=Exact`;
    expect(await second.ask(exact)).toMatch(/^410 /);
    const firstEventAfter = (resourceVersion: string) =>
      second.grpc
        .watch(SECRETS, { namespace: "shop", resourceVersion })
        [Symbol.asyncIterator]()
        .next();
    await expect(firstEventAfter(earlier)).rejects.toMatchObject({ reason: "Expired" });
    expect((await firstEventAfter(between)).value).toMatchObject({
      object: { data: { password: btoa("db") } },
    });
    const { out } = await second.run(historyCommand, "--since 1h -A");
    expect(out).toMatch(/second .*shop +secret\/db +created/);
    expect(out).not.toMatch(new RegExp(`first|${MARKER}|node/`));
    expect(await second.call("deleted", {})).toBe("200 []");
    expect(await second.call("timeline", { hours: 1, namespace: "shop" })).not.toMatch(SHOWN);

    expect(await cluster.run(undoCommand, `secret/${MARKER} -n shop`)).toMatchObject({ code: 0 });
  });
});
