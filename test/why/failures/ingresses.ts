/** Ingresses that answer with an error, or with a certificate that clients refuse. */
import { isCertificateRefused, tlsSecret } from "../support/certificates.ts";
import { type Failure, MISSING } from "../support/failure.ts";
import { object, server, service } from "../support/manifests.ts";
import type { Site } from "../support/site.ts";
import { ingressAnswers } from "../support/symptoms.ts";

const NGINX_DOCS = "https://kubernetes.github.io/ingress-nginx";
const TLS_ERRORS = "https://www.shantayyaswami.com/blog/tls-mastery-part-8-certificate-errors";

const hostOf = (site: Site): string => `${site.namespace}.example.com`;

function publish(site: Site, { name = "web", port = 80, spec = {} }): Promise<void> {
  const backend = { service: { name, port: { number: port } } };
  const paths = [{ path: "/", pathType: "Prefix", backend }];
  const ingress = object("networking.k8s.io/v1", "Ingress", "shop", {
    spec: { rules: [{ host: hostOf(site), http: { paths } }], ...spec },
  });
  return site.start(server("web"), service("web"), ingress);
}

const publishWithTls = (site: Site): Promise<void> =>
  publish(site, { spec: { tls: [{ hosts: [hostOf(site)], secretName: "shop-tls" }] } });

const COMMON = { isGreen: true, subject: "ingress/shop" };

export const INGRESS_FAILURES: readonly Failure[] = [
  {
    ...COMMON,
    name: "backend",
    title: "the ingress names a service that does not exist",
    source:
      "https://grokdatum.github.io/grokdevops-wiki/library/topics/k8s-concept-chain/street_ops",
    plant: (site) => publish(site, { name: site.pick("web-svc", "web") }),
    symptom: ingressAnswers(503),
    cause: [/web-svc/, MISSING],
  },
  {
    ...COMMON,
    name: "route",
    title: "the ingress names the container's port instead of the service's",
    source: "https://github.com/zalando/skipper/issues/246",
    plant: (site) => publish(site, { port: site.pick(8080, 80) }),
    symptom: ingressAnswers(503),
    cause: [/\bweb\b/, /\b8080\b/, MISSING],
  },
  {
    ...COMMON,
    name: "tutorial",
    title: "no controller serves the ingress's class",
    source: `${NGINX_DOCS}/user-guide/multiple-ingress/`,
    plant: (site) => publish(site, { spec: { ingressClassName: site.pick("traefik", "sagong") } }),
    symptom: ingressAnswers(404),
    cause: [/class/i, /traefik/],
  },
  {
    ...COMMON,
    name: "padlock",
    title: "the TLS secret is in another namespace",
    source: `${NGINX_DOCS}/user-guide/tls/`,
    plant: async (site) => {
      const home = site.pick(await site.openNeighbour("certificates"), site);
      await home.apply(tlsSecret("shop-tls", hostOf(site)));
      await publishWithTls(site);
    },
    symptom: isCertificateRefused,
    cause: [/shop-tls/, MISSING],
  },
  {
    ...COMMON,
    name: "renamed",
    title: "the certificate is for another host",
    source: TLS_ERRORS,
    plant: async (site) => {
      await site.apply(tlsSecret("shop-tls", site.pick("www.example.org", hostOf(site))));
      await publishWithTls(site);
    },
    symptom: isCertificateRefused,
    cause: [/shop-tls/, /www\.example\.org/],
  },
  {
    ...COMMON,
    name: "monday",
    title: "the certificate has expired",
    source: TLS_ERRORS,
    plant: async (site) => {
      await site.apply(tlsSecret("shop-tls", hostOf(site), site.pick(-2, 60)));
      await publishWithTls(site);
    },
    symptom: isCertificateRefused,
    cause: [/shop-tls/, /expire/i],
  },
];
