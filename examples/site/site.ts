// site.ts
import { controller, kind } from "sagong/operator";

export const Site = kind({
  group: "example.com",
  version: "v1",
  kind: "Site",
  spec: { title: "string", replicas: { type: "integer", default: 1, minimum: 0 } },
  columns: { Title: ".spec.title" },
});

export const sites = controller(Site, {
  owns: ["Deployment", "Service"],
  async reconcile(site, { own, condition }) {
    const labels = { site: site.metadata.name };
    const code = "require('http').createServer((_, page) => page.end(process.env.TITLE))";
    const web = {
      name: "web",
      image: "node:26-alpine",
      command: ["node", "-e", `${code}.listen(8080, process.env.IP)`],
      env: [
        { name: "TITLE", value: site.spec.title },
        { name: "IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
      ],
      readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1 },
    };
    const pods = await own({
      kind: "Deployment",
      spec: {
        replicas: site.spec.replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [web] } },
      },
    });
    await own({
      kind: "Service",
      spec: { selector: labels, ports: [{ protocol: "TCP", port: 80, targetPort: 8080 }] },
    });
    condition("Ready", pods.isReady, `${pods.status?.readyReplicas ?? 0} pods answer`);
  },
});
