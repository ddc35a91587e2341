import { expect, it } from "vitest";
import { registerApiServices } from "../src/server/api-services.ts";
import { at, openServer } from "./fixture.ts";
import { testKinds } from "./kind-cases.ts";

const PATH = "/apis/apiregistration.k8s.io/v1/apiservices";
const spec = {
  group: "metrics.k8s.io",
  version: "v1beta1",
  groupPriorityMinimum: 100,
  versionPriority: 100,
};

testKinds([
  {
    path: PATH,
    name: "v1beta1.metrics.k8s.io",
    object: { spec: { ...spec, service: { namespace: "kube-system", name: "metrics-server" } } },
    filled: { spec: { service: { port: 443 } } },
    row: ["kube-system/metrics-server", "Unknown"],
    refused: [
      [
        { spec: { version: "v1" } },
        'metadata.name: Invalid value: "v1beta1.metrics.k8s.io": must be `spec.version+"."+spec.group`: "v1.metrics.k8s.io"',
      ],
      [
        { spec: { service: null, insecureSkipTLSVerify: true } },
        "spec.insecureSkipTLSVerify: Invalid value: true: local APIServices may not have insecureSkipTLSVerify",
      ],
    ],
    fixed: [
      [
        { spec: { versionPriority: 0 } },
        "spec.versionPriority: Invalid value: 0: must be positive and less than 1000",
      ],
    ],
    status: { conditions: [{ type: "Available", status: "Unknown" }] },
  },
]);

it("each served group version is registered once, as local and available", async () => {
  const server = await openServer();
  const { client, registry } = server.cluster;
  await registerApiServices(client, registry.catalogue);
  await server.send({ method: "DELETE", path: `${PATH}/v1.apps` });
  await registerApiServices(client, registry.catalogue);
  const answer = await server.send({
    path: PATH,
    headers: { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" },
  });
  const rows = at(answer.json(), "rows") as readonly { readonly cells: readonly unknown[] }[]; // Format of a Table.
  const names = rows.map(({ cells }) => cells[0]);
  expect(names).toEqual(expect.arrayContaining(["v1.", "v1.apps", "v1.networking.k8s.io"]));
  expect(new Set(names).size).toBe(names.length);
  expect(rows.map(({ cells }) => cells.slice(1, 3))).toEqual(rows.map(() => ["Local", "True"]));
  await server.close();
});
