import { describe, expect, it } from "vitest";
import { importFiles } from "./import-files.ts";
import { container, importInMemory, memoryFiles } from "./testing/imported.ts";

describe("importFiles() of a compose project", () => {
  it("merges files, and resolves include and extends", () => {
    const { objects } = importInMemory(
      {
        "compose.yaml": `
include: [parts/db.yaml]
x-common: &common {image: "app:\${TAG:-1}", environment: {LEVEL: info}}
services:
  web:
    <<: *common
    extends: {file: parts/base.yaml, service: base}
    ports: ["80"]
    command: run fast
`,
        "prod.yaml":
          "services: {web: {environment: [LEVEL=warn, NEW=1], ports: !override ['443'], command: serve, cap_add: !reset []}}",
        "parts/db.yaml": "services: {db: {image: 'redis:${REDIS}'}}",
        "parts/.env": "REDIS=7\n",
        "parts/base.yaml":
          "services: {base: {cap_add: [NET_ADMIN], env_file: base.env, environment: {LEVEL: debug, BASE: 1}}}",
        "parts/base.env": "FROM_FILE=1\nDB_PASSWORD=x\n",
        ".env": "TAG=2\n",
      },
      { paths: ["compose.yaml", "prod.yaml"] },
    );
    expect(Object.keys(objects)).toEqual([
      "Deployment/db",
      "Service/db",
      "ConfigMap/base-env",
      "Secret/base-env",
      "Deployment/web",
      "Service/web",
      "Service/web-public",
    ]);
    expect(objects["Deployment/db"]).toMatchObject(container({ image: "redis:7" }));
    const web = {
      name: "web",
      image: "app:2",
      args: ["serve"],
      ports: [{ containerPort: 443 }],
      envFrom: [{ configMapRef: { name: "base-env" } }, { secretRef: { name: "base-env" } }],
      env: [
        { name: "LEVEL", value: "warn" },
        { name: "BASE", value: "1" },
        { name: "NEW", value: "1" },
      ],
    };
    expect(objects["Deployment/web"]).toMatchObject(container(web));
    expect(JSON.stringify(objects["Deployment/web"])).not.toContain("NET_ADMIN");
  });

  it("converts one-off services to Jobs, and omits services of other profiles", () => {
    const { objects, notes } = importInMemory(`
services:
  migrate: {image: app, command: migrate, restart: "on-failure:3"}
  web: {image: app, depends_on: {migrate: {condition: service_completed_successfully}}}
  debug: {image: busybox, profiles: [dev]}
  seed: {image: app, restart: "no"}
`);
    expect(Object.keys(objects)).toEqual([
      "Job/migrate",
      "Service/migrate",
      "Deployment/web",
      "Service/web",
      "Job/seed",
      "Service/seed",
    ]);
    expect(objects["Job/migrate"]).toMatchObject({
      spec: {
        template: { metadata: { annotations: { "sagong.dev/restart-policy": "on-failure:3" } } },
      },
    });
    expect(notes).toContain("services.debug: not converted: only with --profile dev");
  });

  it("converts resources, placement, security and update settings", () => {
    const { objects, losses } = importInMemory(`
services:
  web:
    image: web
    user: "1000:1000"
    init: true
    read_only: true
    stop_grace_period: 1m30s
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    extra_hosts: ["db.example:10.0.0.1"]
    sysctls: {net.ipv4.tcp_fin_timeout: 1024}
    labels: {com.example.team: "the shop's", tier: front}
    deploy:
      replicas: 3
      resources: {limits: {cpus: "0.50", memory: 50M}, reservations: {memory: 20M}}
      update_config: {parallelism: 2, order: start-first, delay: 10s}
      placement: {constraints: [node.role == worker, node.labels.disk == ssd], preferences: [{spread: node.labels.zone}]}
`);
    expect(losses).toEqual([]);
    expect(objects["Deployment/web"]).toMatchObject({
      spec: {
        replicas: 3,
        minReadySeconds: 10,
        strategy: { rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } },
        template: {
          metadata: {
            labels: { app: "web", tier: "front" },
            annotations: { "com.example.team": "the shop's" },
          },
          spec: {
            shareProcessNamespace: true,
            terminationGracePeriodSeconds: 90,
            nodeSelector: { disk: "ssd" },
            hostAliases: [{ ip: "10.0.0.1", hostnames: ["db.example"] }],
            securityContext: { sysctls: [{ name: "net.ipv4.tcp_fin_timeout", value: "1024" }] },
            containers: [
              {
                resources: {
                  limits: { cpu: "500m", memory: "50Mi" },
                  requests: { memory: "20Mi" },
                },
                securityContext: {
                  runAsUser: 1000,
                  runAsGroup: 1000,
                  readOnlyRootFilesystem: true,
                  allowPrivilegeEscalation: false,
                  capabilities: { drop: ["ALL"] },
                },
              },
            ],
          },
        },
      },
    });
  });

  it("waits for other services under the conditions of depends_on", () => {
    const { objects } = importInMemory(`
services:
  db: {image: postgres:16, volumes: ["data:/data"]}
  migrate: {image: app}
  web:
    image: app
    depends_on: {db: {condition: service_healthy}, migrate: {condition: service_completed_successfully}, debug: {required: false}}
  debug: {image: busybox, profiles: [dev]}
volumes: {data: }
`);
    const annotations = { "sagong.dev/wait-for": "db=ready,migrate=complete" };
    expect(objects["Deployment/web"]).toMatchObject({
      spec: { template: { metadata: { annotations } } },
    });
  });

  it("shares local files with a live project's containers, and reads the project's watch rules", () => {
    const texts = {
      "compose.yaml": `
services:
  web:
    build: .
    ports: ["8080:80", "127.0.0.1::9229"]
    volumes: [.:/app, /app/node_modules, "cache:/cache", "./new:/new"]
    develop: {watch: [{action: sync+restart, path: ./etc, target: /etc/web, ignore: "*.bak", initial_sync: true}, {action: sync+exec, path: a, target: /a, exec: {command: app reload, working_dir: /srv, environment: {MODE: fast}}}]}
volumes: {cache: {}}
`,
      "main.js": "1",
    };
    const live = { volumesFolder: "/data" };
    const [web] = importFiles({
      paths: ["compose.yaml"],
      files: memoryFiles(texts),
      environment: {},
      profiles: [],
      live,
    }).workloads;
    expect(web?.watch).toEqual([
      {
        action: "sync+restart",
        path: "/shop/etc",
        target: "/etc/web",
        ignore: ["*.bak"],
        include: [],
        initialSync: true,
      },
      {
        action: "sync+exec",
        path: "/shop/a",
        target: "/a",
        ignore: [],
        include: [],
        initialSync: false,
        exec: ["sh", "-c", 'cd "$0" && exec env "$@"', "/srv", "MODE=fast", "app", "reload"],
      },
    ]);
    expect(web?.ports).toMatchObject([
      { number: 80, published: { number: 8080 } },
      { number: 9229, published: { isLoopback: true } },
    ]);
    const folders = web?.mounts.map(({ path, storage }) => [path, storage]);
    expect(folders).toMatchObject([
      ["/app", { volume: { hostPath: { path: "/shop" } } }],
      ["/app/node_modules", { volume: { emptyDir: {} } }],
      ["/cache", { volume: { hostPath: { path: "/data/cache" } } }],
      ["/new", { volume: { hostPath: { path: "/shop/new", type: "DirectoryOrCreate" } } }],
    ]);
    for (const [rule, message] of [
      ["{action: copy, path: a}", 'watch[0].action is "copy", expected one of rebuild, restart'],
      ["{action: sync, path: a}", "watch[0].target is null, expected an absolute path"],
      ["{action: rebuild}", 'watch[0].path is "", expected a file or folder'],
    ]) {
      const text = `services: {web: {image: x, develop: {watch: [${rule}]}}}`;
      expect(() => importInMemory(text, { live })).toThrow(message);
    }
  });

  it("creates an Ingress from reverse proxy labels that name a host", () => {
    const { objects } = importInMemory(
      "services: {web: {image: web, expose: [3000], labels: ['traefik.http.routers.web.rule=Host(`shop.example`) && PathPrefix(`/api`)']}}",
    );
    expect(objects["Ingress/web"]).toMatchObject({
      spec: {
        rules: [
          {
            host: "shop.example",
            http: {
              paths: [
                { path: "/api", backend: { service: { name: "web", port: { number: 3000 } } } },
              ],
            },
          },
        ],
      },
    });
  });

  it.each([
    [
      "services: {web: {image: x, ports: [http]}}",
      'services.web.ports[0] is "http", expected ports such as',
    ],
    [
      "services: {web: {image: x, ports: ['80a:8080']}}",
      'services.web.ports[0] is "80a:8080", expected ports such as',
    ],
    [
      "services: {web: {image: x, ports: [{target: 80, published: 80a}]}}",
      'services.web.ports[0].published is "80a", expected a port from 1 to 65535',
    ],
    [
      "services: {web: {image: x, ports: ['localhots:80:80']}}",
      'services.web.ports[0].host_ip is "localhots", expected an IP address of this machine',
    ],
    [
      "services: {web: {image: x, deploy: {replicas: many}}}",
      'services.web.deploy.replicas is "many", expected a number',
    ],
    ["services: [web]", 'services is ["web"], expected a map'],
    [
      "services: {web: {image: '${TAG:?say which}'}}",
      "services.web.image needs the variable TAG: say which",
    ],
    ["services: {a: {extends: b}, b: {extends: a}}", "extends itself"],
    ["include: [compose.yaml]", "includes itself: "],
    ["services: {}", "compose.yaml has no services"],
    ["", "compose.yaml has no services"],
    ["a: [", "cannot parse compose.yaml: line 1, column"],
    ["[".repeat(100_000), "cannot parse compose.yaml: it is nested too deep"],
    ["apiVersion: v1\nkind: Pod\n", "is already a Kubernetes manifest"],
    [
      "a: &a [1,1,1,1,1,1,1,1,1,1]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b,*b,*b]\nd: &d [*c,*c,*c,*c,*c,*c,*c,*c,*c,*c]\ne: [*d,*d,*d,*d,*d,*d,*d,*d,*d,*d]\nf: [&e [*d,*d,*d,*d,*d,*d,*d,*d,*d,*d],*e,*e]\n",
      "with its aliases expanded, it has more than",
    ],
    ["a: &a {b: *a}", "an alias contains itself"],
    ["a: &a {<<: *a}", "an alias contains itself"],
  ])("rejects %.60s with a clear error", (text, message) => {
    expect(() => importInMemory(text)).toThrow(message);
  });
});
