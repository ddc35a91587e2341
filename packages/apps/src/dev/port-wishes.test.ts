import { parseManifests } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { requestedPorts } from "./port-wishes.ts";

it("requestedPorts() finds the ports of pods through their Services", () => {
  const text = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    metadata: {labels: {app: web, tier: front}}
    spec: {containers: [{name: c, ports: [{name: http, containerPort: 3000}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: public}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80, targetPort: http}, {port: 53, protocol: UDP}]}
---
apiVersion: v1
kind: Service
metadata: {name: inner}
spec: {selector: {tier: front}, ports: [{port: 9000}]}
---
apiVersion: v1
kind: Service
metadata: {name: other}
spec: {selector: {app: db}, ports: [{port: 5432}]}
`;
  const manifests = parseManifests(text, "app.yaml").flatMap((one) =>
    "object" in one ? [one] : [],
  );
  const wishes = requestedPorts({ manifests, workloads: [] });
  expect([...wishes]).toEqual([
    [
      "web",
      [
        { port: 3000, number: 80 },
        { port: 9000, number: undefined },
      ],
    ],
  ]);
});
