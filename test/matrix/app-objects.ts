/** The app of the scenario: the pod `web` with a service and an ingress, and the pod `client`. */
export function appObjects(image: string, port: number): readonly object[] {
  const metadata = { name: "web" };
  const backend = { service: { name: "web", port: { number: port } } };
  const http = { paths: [{ path: "/", pathType: "Prefix", backend }] };
  return [
    pod("web", { image, args: ["-p", String(port)] }),
    pod("client", { image, command: ["sleep", "1000"] }),
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: { app: "web" }, ports: [{ port }] },
    },
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata,
      spec: { rules: [{ host: "web.localhost", http }] },
    },
  ];
}

export function pod(name: string, container: object, more: object = {}): object {
  // The first process of a container ignores SIGTERM unless it installs a handler.
  const spec = { terminationGracePeriodSeconds: 1, containers: [{ name, ...container }], ...more };
  return { apiVersion: "v1", kind: "Pod", metadata: { name, labels: { app: name } }, spec };
}
