import { describe, expect, it } from "vitest";
import { container, importInMemory, pod, type TestImportResult } from "../testing/imported.ts";

const SHOP = {
  "compose.yaml": `
services:
  web:
    image: nginx
    x-domain: [Shop.example.com, www.example.com]
    ports: ["8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    depends_on: [api]
  api:
    build: ./api
    environment: { DATABASE_URL: "postgres://app:pw@db/app", REDIS_HOST: cache }
    depends_on: [db, mailer]
  mailer: { build: ./api, command: mail }
  cache: { image: redis }
  db:
    image: postgres
    ports: ["5432:5432"]
    volumes: ["data:/var/lib/postgresql/data"]
volumes: { data: {} }
`,
  "nginx.conf": "# proxy_pass http://mailer:1;\nlocation / { proxy_pass http://api:3000; }",
  "api/Dockerfile": "FROM scratch",
};

function importFor(servers: number, texts: Parameters<typeof importInMemory>[0]): TestImportResult {
  return importInMemory(texts, { production: { servers } });
}

const oneService = (fields: string): TestImportResult =>
  importFor(3, `services: { app: { image: app, ${fields} } }\nvolumes: { data: {} }`);

const annotated = (annotations: object): object => ({
  spec: { template: { metadata: { annotations } } },
});

describe("a database on servers", () => {
  const lossesOf = (fields: string): string =>
    importFor(3, `services: { db: { ${fields} } }\nvolumes: { data: {} }`).losses.join();

  it("gets a warning if it has no volume", () => {
    expect(lossesOf("image: postgres:17")).toContain("has no volume for its data");
    expect(lossesOf('image: postgres:17, volumes: ["data:/data"]')).toBe("");
    expect(lossesOf("image: redis")).toBe("");
  });
});

describe("a shop on three servers", () => {
  const { objects, notes, losses } = importFor(3, SHOP);

  it("spreads the services that answer web requests, and replaces them without a gap", () => {
    for (const [name, port] of Object.entries({ web: "80", api: "3000" })) {
      const deployment = objects[`Deployment/${name}`];
      expect(deployment).toMatchObject({
        spec: { replicas: 3, strategy: { rollingUpdate: { maxSurge: "100%", maxUnavailable: 0 } } },
      });
      expect(deployment).toMatchObject(
        annotated({
          "sagong.dev/wait-for-port": port,
          "sagong.dev/names-service": name,
          "sagong.dev/restart-policy": "always",
          "sagong.dev/stays-on-full-disk": "true",
        }),
      );
      expect(deployment).toMatchObject(
        pod({
          terminationGracePeriodSeconds: 13,
          tolerations: [{ tolerationSeconds: 5 }, { tolerationSeconds: 5 }],
          topologySpreadConstraints: [{ topologyKey: "kubernetes.io/hostname" }],
          containers: [{ lifecycle: { preStop: { sleep: { seconds: 3 } } } }],
        }),
      );
    }
    expect(objects["Service/api"]).toEqual({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "api", annotations: { "sagong.dev/all-ports": "true" } },
      spec: {
        trafficDistribution: "PreferSameNode",
        selector: { app: "api" },
        ports: [{ port: 3000 }],
      },
    });
  });

  it("runs one copy of a worker, a cache and a database", () => {
    for (const name of ["Deployment/mailer", "Deployment/cache", "StatefulSet/db"]) {
      expect(objects[name]).toBeDefined();
      expect(objects[name]).not.toHaveProperty("spec.replicas");
    }
    expect(objects["Deployment/mailer"]).toMatchObject({
      spec: { strategy: { type: "Recreate" } },
    });
    expect(objects["StatefulSet/db"]).toMatchObject(
      pod({ volumes: [{ persistentVolumeClaim: { claimName: "data" } }] }),
    );
  });

  it("makes only the domains public, each with its own certificate", () => {
    expect(Object.keys(objects).filter((name) => /Ingress|public/.test(name))).toEqual([
      "Service/web-public",
      "Ingress/web",
    ]);
    expect(JSON.stringify(objects)).not.toMatch(/hostPort|LoadBalancer/);
    expect(objects["Ingress/web"]).toMatchObject({
      metadata: {
        annotations: {
          "kubernetes.io/tls-acme": "true",
          "nginx.ingress.kubernetes.io/ssl-redirect": "true",
        },
      },
      spec: {
        tls: [
          { hosts: ["shop.example.com"], secretName: "shop.example.com-tls" },
          { hosts: ["www.example.com"], secretName: "www.example.com-tls" },
        ],
        rules: [{ http: { paths: [{ backend: { service: { port: { number: 80 } } } }] } }, {}],
      },
    });
  });

  it("says what it has decided", () => {
    expect(losses).toEqual([]);
    const text = notes.join("\n");
    expect(text).toContain("services.api: runs 3 copies, because it answers web requests");
    expect(text).toContain("services.mailer: counts as a worker");
    expect(text).toContain("services.db.ports: 5432 is not opened on the servers");
    expect(text).toContain("services.db.volumes: data is on one server only");
    expect(text).toMatch(/services.db: .* short downtime/);
    expect(text).not.toContain("other clusters");
  });

  it("keeps the pods when a server is added", () => {
    const templates = (all: typeof objects): readonly unknown[] =>
      Object.values(all).map((one: { spec?: { template?: object } }) => one.spec?.template);
    expect(templates(importFor(1, SHOP).objects)).toEqual(templates(objects));
  });

  it("ignores x-domain without servers", () => {
    const plain = SHOP["compose.yaml"].replace(/ *x-domain.*\n/, "");
    expect(importInMemory(SHOP)).toEqual(importInMemory({ ...SHOP, "compose.yaml": plain }));
  });
});

describe("the role of a service", () => {
  const proxy = (configuration: string): TestImportResult =>
    importFor(2, {
      "compose.yaml": `services: { web: { build: ./web, x-domain: a.test, depends_on: [my_api] }, my_api: { image: api } }`,
      "web/conf.d/site.conf": configuration,
    });

  it("follows the configuration in a proxy's build context", () => {
    const api = proxy("upstream app { server my_api:8000; }").objects["Deployment/my-api"];
    expect(api).toMatchObject({ spec: { replicas: 2 } });
    expect(api).toMatchObject(annotated({ "sagong.dev/wait-for-port": "8000" }));
  });

  it("replaces an unknown dependency without a gap, but does not double it", () => {
    const api = proxy("").objects["Deployment/my-api"];
    expect(api).not.toHaveProperty("spec.replicas");
    expect(api).toMatchObject({ spec: { strategy: { rollingUpdate: { maxUnavailable: 0 } } } });
    expect(api).toMatchObject(annotated({ "sagong.dev/wait-for-port": "any?" }));
  });

  it.each([
    ["replicas: 1", { maxSurge: "100%", maxUnavailable: 0 }],
    ["update_config: { parallelism: 2 }", { maxSurge: 2, maxUnavailable: 0 }],
    ["replicas: 2, update_config: { order: stop-first }", { maxSurge: 0, maxUnavailable: 1 }],
    ["placement: { max_replicas_per_node: 1 }", { maxSurge: 0, maxUnavailable: 1 }],
  ])("follows deploy: %s", (deploy, rollingUpdate) => {
    const { objects } = oneService(`x-domain: a.test, deploy: { ${deploy} }`);
    expect(objects["Deployment/app"]).toMatchObject({ spec: { strategy: { rollingUpdate } } });
  });

  it("keeps the claim when a service with a volume gets the order start-first", () => {
    const fields = `x-domain: a.test, volumes: ["data:/data"]`;
    const before = oneService(fields).objects;
    const after = oneService(
      `${fields}, deploy: { update_config: { order: start-first } }`,
    ).objects;
    expect(before).toHaveProperty(["StatefulSet/app"]);
    expect(after["Deployment/app"]).not.toHaveProperty("spec.replicas");
    expect(after["PersistentVolumeClaim/data"]).toEqual(before["PersistentVolumeClaim/data"] ?? {});
  });
});

describe("a new port of a domain", () => {
  const objectsFor = (port: number): TestImportResult["objects"] =>
    importFor(
      3,
      `services: { app: { image: app, x-domain: a.test, expose: [${port}] }, db: { image: db, networks: [back] } }\nnetworks: { back: {} }`,
    ).objects;
  const [before, after] = [objectsFor(8080), objectsFor(8081)];

  it("changes nothing on the way to the old pods", () => {
    expect(after["Ingress/app"]).toEqual(before["Ingress/app"]);
    expect(after["Service/app-public"]).toEqual(before["Service/app-public"]);
    expect(JSON.stringify(after["NetworkPolicy/app"])).toContain('{"port":"http"}');
  });

  it("leads to each pod's own number", () => {
    const service = { name: "app-public", port: { number: 80 } };
    expect(after["Ingress/app"]).toHaveProperty("spec.rules.0.http.paths.0.backend", { service });
    expect(after["Service/app-public"]).toHaveProperty("spec", {
      selector: { app: "app" },
      ports: [{ port: 80, targetPort: "http" }],
    });
    const named = (containerPort: number): object =>
      container({ ports: [{ name: "http", containerPort }] });
    expect(before["Deployment/app"]).toMatchObject(named(8080));
    expect(after["Deployment/app"]).toMatchObject(named(8081));
  });

  it("keeps plain numbers at the stable address, which must reach pods without the name", () => {
    expect(after["Service/app"]).toHaveProperty("spec.ports", [{ port: 8081 }]);
  });
});

it("warns on servers about x- keys that resemble Sagong's", () => {
  const text = `x-bakcup: {}\nx-ports: []\nservices: { app: { image: app, x-domian: a.test, x-host: b } }`;
  expect(importFor(1, text).losses).toEqual([
    "x-bakcup: is ignored (did you mean x-backup?)",
    "services.app.x-domian: is ignored (did you mean x-domain?)",
  ]);
  expect(importInMemory(text).losses).toEqual([]);
});

describe("ports and folders on servers", () => {
  it("opens a port that x-publish names", () => {
    const { objects } = oneService(`ports: ["2222:22", "9000:9000"], x-publish: 2222`);
    expect(objects["Deployment/app"]).toMatchObject(
      container({ ports: [{ containerPort: 22, hostPort: 2222 }, { containerPort: 9000 }] }),
    );
    expect(JSON.stringify(objects).match(/hostPort/g)).toHaveLength(1);
  });

  it("serves port 80 through the ingress in a project without a domain", () => {
    const { objects, notes } = oneService(`ports: ["80:3000"]`);
    expect(objects["Ingress/app"]).not.toHaveProperty("spec.rules.0.host");
    expect(notes.join()).toContain("is public over HTTP");
  });

  it("keeps the guards of a route for the same domain", () => {
    const labels = {
      "traefik.http.routers.a.rule": "Host(`a.test`)",
      "traefik.http.routers.a.middlewares": "auth@file",
    };
    const { objects } = oneService(`x-domain: a.test, labels: ${JSON.stringify(labels)}`);
    const ingresses = Object.keys(objects).filter((name) => name.startsWith("Ingress"));
    expect(ingresses).toEqual(["Ingress/app"]);
    expect(JSON.stringify(objects["Ingress/app"])).toMatch(/middlewares.*tls-acme/);
  });

  it.each([
    [`volumes: ["/srv/x:/x"]`, "nothing is copied from this computer"],
    [`network_mode: host`, "makes every port public"],
    [`ports: ["443:443"]`, "443 belongs to the ingress"],
  ])("warns about %s", (fields, text) => {
    expect(oneService(fields).losses.join()).toContain(text);
  });

  it.each([
    [`x-domain: "https://a.test"`, `x-domain is "https://a.test", expected a domain`],
    [`x-domain: "*.a.test"`, "without a wildcard"],
    [
      `x-domain: a.test, expose: [1, 2]`,
      "x-port is missing, expected the port for x-domain: one of 1, 2",
    ],
    [`x-domain: a.test, x-port: http`, `x-port is "http", expected a port`],
    [`x-publish: 22`, `x-publish is "22", expected a published port`],
    [`ports: ["80:80"], x-publish: 80`, "these need x-domain"],
    [`volumes: ["./missing.conf:/x"]`, "expected a path that has files"],
    [`env_file: missing.env`, "expected a file that exists, or required: false"],
    [`security_opt: [seccomp=strict.json]`, "remove it for the default one"],
    [`deploy: { update_config: { order: first } }`, "expected start-first or stop-first"],
  ])("refuses %s", (fields, text) => {
    expect(() => oneService(fields)).toThrow(text);
  });

  it("opens a port of one address only at that address, and only with x-publish", () => {
    const { objects } = oneService(`ports: ["10.9.0.5:5432:5432"], x-publish: 5432`);
    const ports = [{ containerPort: 5432, hostPort: 5432, hostIP: "10.9.0.5" }];
    expect(objects).toMatchObject({ "Deployment/app": container({ ports }) });
    const compose = `services: { app: { image: app, ports: ["10.9.0.5:80:80"] } }`;
    for (const result of [importFor(1, compose), importInMemory({ "compose.yaml": compose })])
      expect(JSON.stringify(result.objects)).not.toMatch(/Ingress|LoadBalancer|hostPort/);
  });

  it("keeps a folder with only Git's placeholder, unless a running copy has written there", () => {
    const compose = `services: { app: { build: ., volumes: ["./uploads:/app/uploads"] } }`;
    const files = { "compose.yaml": compose, Dockerfile: "FROM app", "uploads/.gitkeep": "" };
    expect(importFor(1, files).objects).toHaveProperty(["PersistentVolumeClaim/uploads"]);
    const { objects } = importInMemory(files, { production: { servers: 1, running: ["app"] } });
    expect(objects).not.toHaveProperty(["PersistentVolumeClaim/uploads"]);
  });

  it("refuses a folder that is too large for a copy, and a domain of two services", () => {
    const compose = `services: { app: { image: app, volumes: ["./db:/db"] } }`;
    const files = { "compose.yaml": compose, "db/rows": "x".repeat(300_000) };
    expect(() => importFor(1, files)).toThrow("use a named volume for data");
    const twice = `services: { a: &a { image: a, x-domain: a.test }, b: *a }`;
    expect(() => importFor(1, twice)).toThrow("expected another domain than services.a");
  });
});
