import {
  GATEWAY_CLASSES,
  GATEWAYS,
  HTTP_ROUTES,
  INGRESSES,
  NETWORK_POLICIES,
  NODES,
  SERVICES,
} from "@sagong/api";
import { expect, it } from "vitest";
import { type Answer, firstCause } from "./answer.ts";
import { explainUrl } from "./explain-url.ts";
import { CRASHING, object, sentencesOf } from "./testing/given-objects.ts";
import {
  certificate,
  pastChange,
  policy,
  service,
  shop,
  type ShopChanges,
  systemEndpoint,
  workload,
} from "./testing/given-shop.ts";
import { judgeCluster } from "./testing/why-of.ts";

function follow(text: string, changes: ShopChanges = {}): Answer {
  const { protocol, hostname: host, port, pathname: path } = new URL(text);
  const scheme = protocol === "https:" ? "https" : "http";
  const url = { text, scheme, host, port: port ? Number(port) : undefined, path } as const;
  return judgeCluster(shop(changes), (facts) =>
    explainUrl(facts, { ...url, query: new Map(), namespace: "default" }, () => undefined),
  );
}

const API = "https://shop.example.com/api";
const DB = "http://db.default:5432";
const ONLY_ADMINS = {
  policyTypes: ["Ingress"],
  ingress: [{ from: [{ podSelector: { matchLabels: { app: "admin" } } }] }],
};
const ONLY_DB = {
  policyTypes: ["Egress"],
  egress: [{ to: [{ podSelector: { matchLabels: { app: "db" } } }] }],
};

it("shows each step of a working request, and what it did not check", () => {
  const answer = follow(API, { forbidden: [NETWORK_POLICIES] });
  expect(sentencesOf(answer)).toEqual([
    `${API} has no fault on its way`,
    "ingress/shop has the rule for shop.example.com and the path /api",
    "ingress/shop is served by sagong.dev/ingress at 192.0.2.1",
    "secret/tls has a certificate for *.example.com that expires in 30d",
    "ingress/shop forwards shop.example.com/api to service/web",
    "service/web has 1 of 1 pod ready",
    "pod/web-1-x is ready, and listens on port 8080",
  ]);
  expect(answer.unchecked).toEqual([
    "whether the DNS records of shop.example.com lead to 192.0.2.1, and firewalls on the way",
    "the networkpolicies of default: forbidden",
    "whether clients trust the issuer of the certificate",
  ]);
});

it.each<[string, string, ShopChanges]>([
  ["has no rule for /api in any ingress", "https://shops.example.com/api", {}],
  ["no rule matches the path /apis", `${API}s`, {}],
  [
    "names the class sagong, which does not exist",
    API,
    {
      objects: [
        object(INGRESSES, "shop", {
          spec: { ingressClassName: "sagong", rules: [{ host: "shop.example.com" }] },
        }),
      ],
      without: ["IngressClass/sagong"],
    },
  ],
  ["secret/tls, which does not exist", API, { without: ["Secret/tls"] }],
  [
    "secret/tls, which ann deleted 5m ago",
    API,
    { without: ["Secret/tls"], changes: { tls: [pastChange({ what: "deleted" })] } },
  ],
  ["a certificate that expired", API, { objects: [certificate({ notAfterMs: 0 })] }],
  [
    "for example.com, not for shop.example.com",
    API,
    { objects: [certificate({ hosts: ["example.com"] })] },
  ],
  [
    "does not belong to its certificate",
    API,
    { objects: [certificate({ hasMatchingKey: false })] },
  ],
  ["service/web, which does not exist", API, { without: ["Service/web"] }],
  ["which has no port 80", API, { objects: [service("web", 81)] }],
  [
    "selects app=shop, but no pod",
    API,
    { objects: [service("web", 80, { selector: { app: "shop" } })] },
  ],
  ["where no program listens", API, { listeners: [] }],
  ["keeps the ingress controller away", API, { objects: [policy("p", "web", ONLY_ADMINS)] }],
  ["is the name of service/dbs, which does not exist", "http://dbs.default.svc:5432", {}],
  ["has no port 80", "http://db", {}],
  ["keeps pod/web-1-x out of service/db", DB, { objects: [policy("p", "db", ONLY_ADMINS)] }],
  ["blocks DNS", DB, { objects: [policy("p", "web", ONLY_DB)] }],
])("finds the cause: %s", (cause, url, changes) => {
  const answer = follow(url, changes);
  expect(answer.isWell).toBe(false);
  expect(firstCause(answer).text).toContain(cause);
});

it("knows that connections between a pod and its own node pass every policy", () => {
  const local = [systemEndpoint("sagong-ingress", "a"), systemEndpoint("kube-dns", "a", "UDP")];
  expect(follow(API, { objects: [...local, policy("p", "web", ONLY_ADMINS)] }).isWell).toBe(true);
  expect(follow(DB, { objects: [...local, policy("p", "web", ONLY_DB)] }).isWell).toBe(true);
});

it("follows a request through a gateway", () => {
  const conditions = [{ type: "Accepted", status: "True" }];
  const listener = {
    name: "tls",
    protocol: "HTTPS",
    port: 443,
    tls: { certificateRefs: [{ name: "tls" }] },
  };
  const objects = [
    object(GATEWAY_CLASSES, "sagong", { spec: { controllerName: "sagong.dev/ingress" } }),
    object(GATEWAYS, "door", {
      spec: { gatewayClassName: "sagong", listeners: [listener] },
      status: { conditions },
    }),
    object(HTTP_ROUTES, "admin", {
      spec: {
        parentRefs: [{ name: "door" }],
        hostnames: ["admin.example.com"],
        rules: [{ backendRefs: [{ name: "web", port: 80 }] }],
      },
      status: { parents: [{ parentRef: { name: "door" }, conditions }] },
    }),
  ];
  const causeOf = (url: string, more: ShopChanges["objects"] = []) =>
    firstCause(follow(url, { objects: [...objects, ...more] })).text;
  expect(causeOf("https://admin.example.com")).toBe("has no fault on its way");
  expect(causeOf("http://admin.example.com")).toContain("has no HTTP listener");
  expect(causeOf("https://admin.example.com", [service("web", 81)])).toContain("has no port 80");
  expect(causeOf("https://admin.example.com", [certificate({ hosts: ["a.test"] })])).toContain(
    "not for admin.example.com",
  );
});

const PUBLISHED = {
  type: "LoadBalancer",
  ports: [{ port: 81, targetPort: 8080, nodePort: 30_080 }],
};
const HOST_PORT = {
  containers: [{ name: "main", ports: [{ containerPort: 8080, hostPort: 8000 }] }],
};
const DOORS = [
  object(NODES, "b", { status: { addresses: [{ address: "192.0.2.2" }] } }),
  object(SERVICES, "web", {
    spec: { ...PUBLISHED, selector: { app: "web" }, externalIPs: ["192.0.2.4"] },
    status: { loadBalancer: { ingress: [{ ip: "192.0.2.3" }] } },
  }),
  object(SERVICES, "sagong-ingress", {
    metadata: { namespace: "kube-system" },
    spec: { ports: [{ port: 80, nodePort: 30_001 }] },
  }),
  { ...systemEndpoint("sagong-ingress", "b"), ports: [{ port: 10_080 }] },
  ...workload("web", HOST_PORT),
];

it.each([
  ["http://localhost:30080", "service/web has the node port 30080"],
  ["http://192.0.2.2:30080", "service/web has the node port 30080"],
  ["http://b:30080", "service/web has the node port 30080"],
  ["http://shop.example.com:30080/api", "service/web has the node port 30080"],
  ["http://192.0.2.3:81", "service/web has the address 192.0.2.3:81"],
  ["http://192.0.2.4:81", "service/web has the address 192.0.2.4:81"],
  ["http://127.0.0.1:8000", "pod/web-1-x has the host port 8000"],
])("follows %s to its pod", (url, step) => {
  const working = follow(url, { objects: DOORS });
  expect(sentencesOf(working).slice(0, 2)).toEqual([`${url} has no fault on its way`, step]);
  const broken = follow(url, { objects: [...DOORS, ...workload("web", HOST_PORT, CRASHING)] });
  expect(firstCause(broken).text).toMatch(/^keeps crashing/);
});

it.each([
  ["http://localhost:3000", "could not be followed"],
  ["http://192.0.2.2:8000", "could not be followed"],
  ["http://192.0.2.9", "could not be followed"],
  ["https://www.elsewhere.test", "could not be followed"],
  ["http://web.localhost:10008", "has a fault on its way"],
  ["http://localhost:30001", "has a fault on its way"],
])("claims a missing rule only if the request is for the ingress: %s", (url, text) => {
  expect(follow(url, { objects: DOORS })).toMatchObject({ isWell: false, text });
});
