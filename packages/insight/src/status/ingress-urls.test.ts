import { SERVICE_LABEL } from "@sagong/api/kinds";
import type { ObjectSession } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { ingressUrl, readLocalPorts } from "./ingress-urls.ts";

const SLICE = {
  metadata: { labels: { [SERVICE_LABEL]: "sagong-ingress" } },
  ports: [
    { name: "http", port: 10_080 },
    { name: "https", port: 10_443 },
  ],
};

it.each([
  ["web.localhost", [SLICE], "http://web.localhost:10008"],
  ["secure.localhost", [SLICE], "https://secure.localhost:10443"],
  ["shop.test", [SLICE], "http://shop.test"],
  ["web.localhost", [], "http://web.localhost"],
])("ingressUrl() gives only names of localhost a local port: %s", async (host, items, url) => {
  const spec = { rules: [{ host }], tls: [{ hosts: ["secure.localhost"] }] };
  const ingress = { kind: "Ingress", metadata: {}, spec };
  const session = { calls: { list: async () => ({ items }) } } as unknown as ObjectSession;
  expect(ingressUrl(ingress, host, await readLocalPorts(session, [ingress]))).toBe(url);
});
