/** Services and names that do not answer, although all pods are ready. */
import type { Failure } from "../support/failure.ts";
import { caller, server, service, shell } from "../support/manifests.ts";
import type { Site } from "../support/site.ts";
import { prints } from "../support/symptoms.ts";

const DEBUG_SERVICE = "https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/";
const CALL_FAILS = prints("front", /Failed to connect|Connection timed out/);
const NAME_FAILS = prints("front", /not resolve|Resolving timed out/);

async function startAndCall(site: Site, objects: readonly object[], url = "http://api") {
  await site.start(...objects);
  await site.apply(caller(url));
}

const withTarget = (targetPort: number | string): object =>
  service("api", { ports: [{ port: 80, targetPort }] });

export const SERVICE_FAILURES: readonly Failure[] = [
  {
    name: "labels",
    title: "the service's selector matches no pod",
    source: DEBUG_SERVICE,
    isGreen: true,
    plant: (site) =>
      startAndCall(site, [
        server("api"),
        service("api", { selector: { app: site.pick("api-server", "api") } }),
      ]),
    symptom: CALL_FAILS,
    subject: "service/api",
    cause: [/select|label/i, /app\W+api-server/],
  },
  {
    name: "target",
    title: "the service's targetPort is not the port of the program",
    source: DEBUG_SERVICE,
    isGreen: true,
    plant: (site) => startAndCall(site, [server("api"), withTarget(site.pick(80, 8080))]),
    symptom: CALL_FAILS,
    subject: "service/api",
    cause: [/port/i, /\b80\b/, /\b8080\b/],
  },
  {
    name: "named",
    title: "the service's targetPort is a name that no container has",
    source: DEBUG_SERVICE,
    isGreen: true,
    plant: (site) => startAndCall(site, [server("api"), withTarget(site.pick("web", "http"))]),
    symptom: CALL_FAILS,
    subject: "service/api",
    cause: [/port/i, /\bweb\b/],
  },
  {
    name: "dev-server",
    title: "the program listens only on 127.0.0.1",
    source: "https://learnk8s.io/troubleshooting-deployments",
    isGreen: true,
    plant: (site) => {
      // Most programs have this address as a default, so the manifest does not show it.
      const container = shell(`exec /app/${site.pick("develop", "start")}`);
      return startAndCall(site, [server("api", { container }), service("api")]);
    },
    symptom: CALL_FAILS,
    subject: "service/api",
    cause: [/127\.0\.0\.1|localhost|loopback/],
  },
  {
    name: "client-url",
    title: "the client calls the service at the container's port",
    source:
      "https://grokdatum.github.io/grokdevops-wiki/library/lessons/kubernetes-services-how-traffic-finds-your-pod",
    isGreen: true,
    plant: (site) =>
      startAndCall(
        site,
        [server("api"), service("api")],
        site.pick("http://api:8080", "http://api:80"),
      ),
    symptom: CALL_FAILS,
    subject: "deployment/front",
    cause: [/service\/api/, /no port 8080/],
    advice: /\b80\b/,
  },
  {
    name: "short-name",
    title: "the client uses the short name of a service in another namespace",
    source: "https://kubernetes.io/docs/tasks/administer-cluster/dns-debugging-resolution/",
    isGreen: true,
    plant: async (site) => {
      const other = await site.openNeighbour("finance");
      await other.start(server("payments"), service("payments"));
      await site.apply(caller(`http://payments${site.pick("", `.${other.namespace}`)}`));
    },
    symptom: NAME_FAILS,
    subject: "deployment/front",
    cause: [/payments/, /service/i],
    advice: /short-name-finance/,
  },
  {
    name: "agent",
    title: "a pod in the machine's network does not ask the cluster's DNS",
    source: "https://github.com/docker/for-mac/issues/2646",
    isGreen: true,
    plant: async (site) => {
      await site.start(server("api"), service("api"));
      const dnsPolicy = site.pick("ClusterFirst", "ClusterFirstWithHostNet");
      await site.apply(caller("http://api", { hostNetwork: true, dnsPolicy }));
    },
    symptom: NAME_FAILS,
    subject: "deployment/front",
    cause: [/hostNetwork|dnsPolicy/],
    advice: /ClusterFirstWithHostNet/,
  },
];
