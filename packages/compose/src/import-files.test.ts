import { describe, expect, it } from "vitest";
import { container, importInMemory, pod } from "./testing/imported.ts";

const RESTARTS = "services: other clusters restart each one that ends, whatever its restart policy";
const NEW_VOLUMES =
  "volumes: new volumes begin with the image's files on Sagong, and are empty on other clusters";

describe("importFiles() of a compose file", () => {
  it("converts a database to a StatefulSet with its claim, password and service", () => {
    const { objects, losses, notes } = importInMemory(`
version: "3.8"
services:
  db:
    image: postgres:16
    restart: always
    environment: [POSTGRES_PASSWORD=p$$w, POSTGRES_DB=shop]
    volumes: [data:/var/lib/postgresql/data]
    healthcheck: {test: pg_isready -U postgres, interval: 5s, timeout: 500ms, retries: 10}
volumes: {data: }
`);
    expect({ losses, notes }).toEqual({ losses: [], notes: [NEW_VOLUMES] });
    expect(objects).toEqual({
      "Secret/db-secrets": {
        apiVersion: "v1",
        kind: "Secret",
        metadata: { name: "db-secrets" },
        data: { POSTGRES_PASSWORD: btoa("p$w") },
      },
      "StatefulSet/db": {
        apiVersion: "apps/v1",
        kind: "StatefulSet",
        metadata: { name: "db" },
        spec: {
          serviceName: "db",
          selector: { matchLabels: { app: "db" } },
          template: {
            metadata: {
              labels: { app: "db" },
              annotations: {
                "sagong.dev/names": "shop_default=db,shop-db-#",
                "sagong.dev/copy-from-image": "/var/lib/postgresql/data",
                "sagong.dev/restart-policy": "always",
                "sagong.dev/health-check": "interval=5s,timeout=500ms,retries=10",
              },
            },
            spec: {
              enableServiceLinks: false,
              containers: [
                {
                  name: "db",
                  image: "postgres:16",
                  env: [
                    {
                      name: "POSTGRES_PASSWORD",
                      valueFrom: { secretKeyRef: { name: "db-secrets", key: "POSTGRES_PASSWORD" } },
                    },
                    { name: "POSTGRES_DB", value: "shop" },
                  ],
                  readinessProbe: {
                    exec: { command: ["/bin/sh", "-c", "pg_isready -U postgres"] },
                    periodSeconds: 5,
                    timeoutSeconds: 1,
                    failureThreshold: 10,
                  },
                  volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql/data" }],
                },
              ],
            },
          },
          volumeClaimTemplates: [
            {
              metadata: { name: "data" },
              spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
            },
          ],
        },
      },
      "Service/db": {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "db" },
        spec: { clusterIP: "None", publishNotReadyAddresses: true, selector: { app: "db" } },
      },
    });
  });

  it("keeps strings unchanged", () => {
    const { objects } = importInMemory(`
services:
  web:
    image: web
    command: [echo, 0755, yes, 1.10, "$$(A) $$$$", "a\\nb"]
    environment: {A: 1.10, B: 0755, C: yes, D: "true", E: 2026-01-01, F: "", G: 1e3, H: 22:22, I: null, J: "$$(A)"}
`);
    expect(objects["Deployment/web"]).toMatchObject(
      container({
        // Kubernetes replaces $$ by a single dollar sign, and substitutes $(A).
        args: ["echo", "0755", "yes", "1.10", "$$(A) $$$$", "a\nb"],
        env: [
          { name: "A", value: "1.10" },
          { name: "B", value: "0755" },
          { name: "C", value: "yes" },
          { name: "D", value: "true" },
          { name: "E", value: "2026-01-01" },
          { name: "F", value: "" },
          { name: "G", value: "1e3" },
          { name: "H", value: "22:22" },
          { name: "J", value: "$$(A)" },
        ],
      }),
    );
  });

  it("converts local files to suitable volumes, config maps and secrets", () => {
    const { objects, losses } = importInMemory({
      "compose.yaml": `
services:
  web:
    build: ./web
    volumes:
      - ./web:/app
      - /app/node_modules
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
      - ./init:/docker-entrypoint.d
      - ./empty:/var/uploads
      - /var/run/docker.sock:/var/run/docker.sock
    tmpfs: /run:size=64m
    secrets: [{source: key, target: api_key, mode: 0400}]
secrets: {key: {content: s3cret}}
`,
      "web/main.js": "1",
      "nginx.conf": "events {}\n",
      "init/a.sh": "#!/bin/sh\n",
      "key.txt": "s3cret",
    });
    expect(losses).toEqual([
      "services.web.volumes[0]: not converted: the image is built from this folder, and contains its files",
    ]);
    expect(objects["StatefulSet/web"]).toMatchObject(
      pod({
        containers: [
          {
            image: "shop-web",
            imagePullPolicy: "IfNotPresent",
            volumeMounts: [
              { name: "nginx-conf", mountPath: "/etc/nginx/nginx.conf", subPath: "nginx.conf" },
              { name: "init", mountPath: "/docker-entrypoint.d" },
              { name: "empty", mountPath: "/var/uploads" },
              { name: "docker-sock", mountPath: "/var/run/docker.sock" },
              { name: "run", mountPath: "/run" },
              { name: "key", mountPath: "/run/secrets/api_key", subPath: "key" },
            ],
          },
        ],
        volumes: [
          { name: "nginx-conf", configMap: { name: "nginx-conf" } },
          { name: "init", configMap: { name: "init", defaultMode: 0o755 } },
          { name: "docker-sock", hostPath: { path: "/var/run/docker.sock" } },
          { name: "run", emptyDir: { medium: "Memory", sizeLimit: "64Mi" } },
          { name: "key", secret: { secretName: "key", defaultMode: 0o400 } },
        ],
      }),
    );
    expect(objects["Secret/key"]).toMatchObject({ data: { key: btoa("s3cret") } });
  });

  it("copies a folder recursively, and warns that later edits are not seen", () => {
    const { objects, notes } = importInMemory({
      "compose.yaml": "services: {api: {image: node, volumes: ['./api:/app']}}",
      "api/main.js": "1",
      "api/lib/my+db.js": "2",
    });
    expect(objects["ConfigMap/api"]).toMatchObject({
      data: { "main.js": "1", "lib_my-db.js": "2" },
    });
    const items = [
      { key: "main.js", path: "main.js" },
      { key: "lib_my-db.js", path: "lib/my+db.js" },
    ];
    expect(objects["Deployment/api"]).toMatchObject(
      pod({ volumes: [{ name: "api", configMap: { name: "api", items } }] }),
    );
    expect(notes).toEqual([
      "services.api.volumes[0]: /shop/api is copied into the ConfigMap api, which pods cannot change: import again after an edit",
      RESTARTS,
    ]);
  });

  it("clears the image's entrypoint if the file says so", () => {
    const { objects, losses } = importInMemory({
      "compose.yaml": `
services:
  a: {image: x, entrypoint: [], command: [run, it]}
  b: {image: x, entrypoint: []}
  c: {image: x, command: ""}
`,
    });
    expect(objects["Deployment/a"]).toMatchObject(
      pod({ containers: [{ command: ["run", "it"] }] }),
    );
    expect(losses).toEqual([
      "services.b.entrypoint: removes the image's entrypoint: set the program in command",
      "services.c.command: removes the image's command: set the image's program in entrypoint",
    ]);
  });

  it("interprets modes, image names and health checks according to the Compose specification", () => {
    const { objects, losses, notes } = importInMemory({
      "compose.yaml": `
name: my_shop
services:
  my_api:
    build: {context: api, dockerfile: Dockerfile.prod, target: app, args: [A=1 2, B]}
    environment: {A: "1", PROJECT: "$COMPOSE_PROJECT_NAME"}
    env_file: my.env
    command: ["$$(B)"]
    healthcheck: {test: "echo $$(A)"}
    develop: {watch: [{action: sync, path: ., target: /app}]}
    secrets: [{source: key, mode: 0o440}]
secrets: {key: {content: x}}
`,
      "key.txt": "s3cret",
      "my.env": "B=2",
    });
    expect(objects["Deployment/my-api"]).toMatchObject(
      pod({
        containers: [
          {
            image: "my_shop-my_api",
            args: ["$$(B)"],
            env: [{ value: "1" }, { value: "my_shop" }],
            readinessProbe: { exec: { command: ["/bin/sh", "-c", "echo $$(A)"] } },
          },
        ],
        volumes: [{ name: "key", secret: { secretName: "key", defaultMode: 0o440 } }],
      }),
    );
    expect(losses).toEqual([
      "services.my_api.develop: is ignored outside sagong dev: build the image again after an edit",
    ]);
    expect(notes).toContain(
      "services.my_api.build: build the image on each node, or push it to a registry: sagong image build --tag my_shop-my_api --file /shop/api/Dockerfile.prod --target app --build-arg 'A=1 2' --build-arg B /shop/api",
    );
    const unreadable =
      "services: {a: {image: x, configs: [{source: c, mode: rw}]}}\nconfigs: {c: {content: x}}";
    expect(() => importInMemory({ "compose.yaml": unreadable })).toThrow(
      "octal digits such as 0440",
    );
  });

  it("references external resources in both syntaxes, and does not create them", () => {
    const { objects, notes } = importInMemory({
      "compose.yaml": `
services:
  web:
    image: web
    volumes: [old:/old, new:/new, '.\\conf\\a.toml:/a.toml']
    secrets: [key]
volumes: {old: {external: {name: shop_old}}, new: {external: true, name: shop-new}}
secrets: {key: {external: true}}
`,
      "conf/a.toml": "a = 1",
    });
    expect(Object.keys(objects)).toEqual(["ConfigMap/a-toml", "Deployment/web", "Service/web"]);
    expect(objects["Deployment/web"]).toMatchObject(
      pod({
        volumes: [
          { name: "shop-old", persistentVolumeClaim: { claimName: "shop-old" } },
          { name: "shop-new", persistentVolumeClaim: { claimName: "shop-new" } },
          { name: "a-toml" },
          { name: "key", secret: { secretName: "key" } },
        ],
      }),
    );
    expect(notes).toEqual([
      "volumes.old: the PersistentVolumeClaim shop-old must exist in the cluster",
      "volumes.new: the PersistentVolumeClaim shop-new must exist in the cluster",
      "services.web.volumes[2]: /shop/conf/a.toml is copied into the ConfigMap a-toml, which pods cannot change: import again after an edit",
      NEW_VOLUMES,
      "secrets.key: must exist in the cluster: kubectl create secret generic key --from-file=key=FILE",
      RESTARTS,
    ]);
  });

  it("shares a volume between services, and warns that it starts empty on other clusters", () => {
    const { objects, notes } = importInMemory(
      "services: {php: {image: php, volumes: ['app:/app']}, web: {image: nginx, volumes: ['app:/app:ro']}}\nvolumes: {app: }",
    );
    expect(Object.keys(objects)).toEqual([
      "PersistentVolumeClaim/app",
      "Deployment/php",
      "Service/php",
      "Deployment/web",
      "Service/web",
    ]);
    expect(objects["PersistentVolumeClaim/app"]).toMatchObject({
      spec: { accessModes: ["ReadWriteMany"] },
    });
    expect(notes).toEqual([NEW_VOLUMES, RESTARTS]);
  });
});
