import { describe, expect, it } from "vitest";
import { container, importInMemory, pod } from "../testing/imported.ts";

const LABEL = "sagong.dev/network-policy";
const annotated = (annotations: object): object => ({
  spec: { template: { metadata: { annotations } } },
});
const ofKind = (objects: object, kind: string): readonly string[] =>
  Object.keys(objects).filter((name) => name.startsWith(`${kind}/`));

describe("importFiles() of names", () => {
  it("lists each service's host names per network, and does not rewrite any value", () => {
    const { objects, notes, losses } = importInMemory(`
services:
  My_API:
    image: x
    container_name: the_api
    hostname: Api.example.com
    networks: {front: {aliases: [api.meet]}, back: {priority: 1}}
  web:
    image: x
    links: ["My_API:backend"]
    networks: [front]
    environment: {URL: "http://My_API:81/"}
networks: {front: , back: {name: inner}}
`);
    expect(objects["Deployment/my-api"]).toMatchObject(
      annotated({
        "sagong.dev/names": "inner=My_API,the_api; shop_front=My_API,the_api,api.meet",
        "sagong.dev/hostname": "Api.example.com",
      }),
    );
    expect(objects["Deployment/web"]).toMatchObject(
      annotated({
        "sagong.dev/names": "shop_front=web,shop-web-#",
        "sagong.dev/links": "backend=My_API",
      }),
    );
    expect(objects["Deployment/web"]).toMatchObject(
      container({ env: [{ name: "URL", value: "http://My_API:81/" }] }),
    );
    expect(ofKind(objects, "Service")).toEqual(["Service/my-api", "Service/web"]);
    expect(ofKind(objects, "NetworkPolicy")).toEqual([]);
    expect(losses).toEqual([]);
    expect(notes).toContain(
      "services.My_API: other clusters resolve only my-api, not My_API, the_api, api.meet",
    );
  });

  it("puts published ports into a second Service, and does not guess undeclared ports", () => {
    const { objects } = importInMemory(`
services:
  web: {image: nginx, ports: ["8080:80", "127.0.0.1:9229:9229", {target: 53, protocol: udp, name: "My DNS"}]}
  web-public: {image: redis, environment: {A: "web:3000"}}
`);
    const always = { publishNotReadyAddresses: true };
    expect(objects["Service/web"]).toMatchObject({
      spec: { ...always, clusterIP: "None", ports: [{ port: 80 }, { port: 9229 }, { port: 53 }] },
    });
    expect(objects["Service/web-public-2"]).toMatchObject({
      spec: {
        ...always,
        type: "LoadBalancer",
        ports: [
          { port: 8080, targetPort: 80 },
          { name: "my-dns", port: 53, protocol: "UDP" },
        ],
      },
    });
    expect(objects["Service/web-public"]).not.toHaveProperty("spec.ports");
  });

  it("leaves out the service's name in a network with use_service_name_alias: false", () => {
    const convert = (networks: string) =>
      importInMemory(`services: {web: {image: a, networks: {${networks}}}}\nnetworks: {n: }`);
    const { objects, losses } = convert("default: , n: {use_service_name_alias: false}");
    expect(JSON.stringify(objects)).toMatch(/shop_default=web,shop-web-#\W+shop_n=shop-web-#"/);
    expect(losses).toEqual([]);
    expect(convert("n: {use_service_name_alias: false}").losses.join()).toContain(
      "web still resolves",
    );
  });

  it("passes host-gateway to the node, and reports names that cannot resolve", () => {
    const { objects, losses } = importInMemory(`
services:
  web:
    image: x
    extra_hosts: ["host.docker.internal:host-gateway", "DB.example:10.0.0.1", "a_b:10.0.0.2"]
    networks: {default: {aliases: ["a b"], ipv4_address: 10.1.0.5}}
`);
    expect(objects["Deployment/web"]).toMatchObject(
      annotated({ "sagong.dev/host-gateway": "host.docker.internal" }),
    );
    expect(objects["Deployment/web"]).toMatchObject(
      pod({ hostAliases: [{ ip: "10.0.0.1", hostnames: ["db.example"] }] }),
    );
    expect(losses.map((loss) => loss.split(":", 2).join(":")).toSorted()).toEqual([
      "services.web.extra_hosts.a_b: is not a host name that Kubernetes accepts",
      "services.web.networks.default.ipv4_address: is ignored",
      'services.web: "a b" does not resolve',
    ]);
  });
});

describe("importFiles() of networks", () => {
  const { objects, losses } = importInMemory(`
services:
  proxy: {image: x, networks: [front], ports: ["80:80"]}
  app: {image: x, networks: [front, back]}
  db: {image: x, networks: [back]}
  alone: {image: x, network_mode: none}
  side: {image: x, network_mode: "service:db"}
  agent: {image: x, network_mode: host}
networks: {front: , back: {internal: true}}
`);
  const except = (...values: readonly string[]): object => ({
    from: [{ podSelector: { matchExpressions: [{ key: LABEL, operator: "NotIn", values }] } }],
  });

  it("isolates services that share no network, except on their published ports", () => {
    expect(objects["NetworkPolicy/proxy"]).toMatchObject({
      spec: {
        policyTypes: ["Ingress"],
        ingress: [except("db", "side"), { ports: [{ port: 80 }] }],
      },
    });
    expect(objects["NetworkPolicy/app"]).toBeUndefined();
    expect(objects["NetworkPolicy/agent"]).toBeUndefined();
  });

  it("confines a service with only internal networks to its namespace", () => {
    expect(objects["NetworkPolicy/db"]).toMatchObject({
      spec: { ingress: [except("proxy")], egress: [{ to: [{ podSelector: {} }] }, {}] },
    });
  });

  it("blocks traffic in both directions for a service without a network", () => {
    expect(objects["NetworkPolicy/alone"]).toHaveProperty("spec", {
      podSelector: { matchLabels: { [LABEL]: "alone" } },
      policyTypes: ["Ingress", "Egress"],
    });
    expect(objects["Deployment/alone"]).toMatchObject({
      spec: { template: { metadata: { labels: { [LABEL]: "alone" } } } },
    });
    expect(objects["Service/alone"]).toBeUndefined();
  });

  it("runs a service in another service's network if network_mode names that service", () => {
    const offered = JSON.stringify(objects["Deployment/db"]).match(
      /offer-network":"(db\.\w+)"/,
    )?.[1];
    expect(offered).toBeDefined();
    expect(objects["Deployment/side"]).toMatchObject(
      annotated({ "sagong.dev/names": "shop_back=", "sagong.dev/join-network": offered }),
    );
    expect(objects["Deployment/side"]).toMatchObject(pod({ affinity: { podAffinity: {} } }));
    expect(objects["Service/side"]).toBeUndefined();
    expect(losses).toEqual([]);
  });

  it("follows network_mode references to the host network, and warns about an unknown container", () => {
    const other = importInMemory(`
services:
  a: {image: x, network_mode: host, container_name: first}
  b: {image: x, network_mode: "container:first"}
  c: {image: x, network_mode: "service:b"}
  d: {image: x, network_mode: "container:elsewhere"}
`);
    expect(other.objects["Deployment/c"]).toMatchObject(pod({ hostNetwork: true }));
    expect(other.losses).toEqual([
      "services.d.network_mode: container:elsewhere is not part of the project: the service runs in the default network",
    ]);
  });
});
