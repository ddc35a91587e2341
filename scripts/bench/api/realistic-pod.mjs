// @ts-check
/** The pods of the comparison with kube-apiserver. */

/** Number of different pod templates. Pods of one app differ only in their names. */
const APPS = 100;

/**
 * Returns the JSON of a pod with variables, probes and resources.
 * @param {number} index
 */
export function realisticPod(index) {
  const app = `app-${index % APPS}`;
  const container = {
    name: app,
    image: `registry.example/${app}:1.2.3`,
    args: ["--port=8080"],
    env: [
      { name: "MODE", value: "production" },
      { name: "DATABASE_URL", value: `postgres://database.default.svc/${app}` },
      { name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
    ],
    ports: [{ name: "http", containerPort: 8080 }],
    resources: { requests: { cpu: "100m", memory: "64Mi" }, limits: { memory: "128Mi" } },
    readinessProbe: { httpGet: { path: "/ready", port: "http" } },
    livenessProbe: { httpGet: { path: "/live", port: "http" }, periodSeconds: 30 },
  };
  return JSON.stringify({
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: `web-${index}`,
      labels: { app, tier: "web", "pod-template-hash": "5d4f8c7b9" },
      annotations: { "prometheus.io/scrape": "true", "prometheus.io/port": "8080" },
    },
    // No scheduler has this name, so no pod is written a second time.
    spec: { schedulerName: "none", serviceAccountName: "web", containers: [container] },
  });
}
