/** Probes that fail although the program works. */
import type { Failure } from "../support/failure.ts";
import { SERVE, server, service, shell } from "../support/manifests.ts";
import { hasEvent, restarts } from "../support/symptoms.ts";

const source =
  "https://kubernetes.io/docs/tasks/configure-pod-container/configure-liveness-readiness-startup-probes/";

const probe = (path: string, port: number, fields: object = {}): object => ({
  httpGet: { path, port },
  periodSeconds: 2,
  timeoutSeconds: 30,
  ...fields,
});

export const PROBE_FAILURES: readonly Failure[] = [
  {
    name: "probe-port",
    title: "the readiness probe asks the wrong port",
    source,
    plant: (site) => {
      const readinessProbe = probe("/health", site.pick(3000, 8080));
      return site.apply(server("web", { container: { readinessProbe } }), service("web"));
    },
    symptom: hasEvent(/Readiness probe failed.*3000/),
    subject: "service/web",
    cause: [/readiness/i, /\b3000\b/],
  },
  {
    name: "probe-path",
    title: "the readiness probe asks a path that the program does not have",
    source,
    plant: (site) => {
      const readinessProbe = probe(site.pick("/healthz", "/health"), 8080);
      return site.apply(server("web", { container: { readinessProbe } }));
    },
    symptom: hasEvent(/Readiness probe failed.*404/),
    subject: "deployment/web",
    cause: [/readiness/i, /\/healthz/, /\b404\b/],
  },
  {
    name: "warm-up",
    title: "the liveness probe kills a program that starts slowly",
    source: "https://releaserun.github.io/stories/kubernetes-gotchas.html",
    plant: (site) => {
      const startupProbe = probe("/health", 8080, { failureThreshold: 60 });
      const container = {
        ...shell(`echo loading the catalogue; sleep 20; ${SERVE}`),
        livenessProbe: probe("/health", 8080, { failureThreshold: 2 }),
        ...site.pick({}, { startupProbe }),
      };
      return site.apply(server("web", { container }));
    },
    symptom: restarts("web"),
    subject: "deployment/web",
    cause: [/liveness/i],
    advice: /startup ?probe|initialDelaySeconds/i,
  },
];
