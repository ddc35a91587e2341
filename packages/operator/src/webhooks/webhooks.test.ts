/** Tests webhooks in a pod: their certificates, and the responses that an API server receives. */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { SECRETS } from "@sagong/api";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { silentLogger, VirtualClock } from "@sagong/base";
import { openMemoryCluster } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import { controller, type Instance, kind } from "../index.ts";
import { runWebhooks } from "./run-webhooks.ts";
import { ensureCertificates } from "./webhook-certificates.ts";
import {
  definitionOf,
  MUTATING,
  VALIDATING,
  webhookConfigurations,
} from "./webhook-configurations.ts";

const Site = kind({
  group: "example.com",
  version: "v1",
  kind: "Site",
  spec: { title: "string" },
  versions: {
    v1beta1: {
      spec: { text: "string" },
      up: ({ text: title }) => ({ title }),
      down: ({ title }) => ({ text: title }),
    },
  },
});
type Site = Instance<typeof Site>;

const sites = controller(Site, {
  async reconcile() {},
  validate: ({ spec: { title } }, { before }) => {
    if (before && before.spec.title !== title) return "title: it cannot change";
    return title === "" ? "title: expected a text" : undefined;
  },
  mutate: (site) => ({ ...site, spec: { title: site.spec.title.trim() } }),
});

const site = (title: string): Site => ({ metadata: { name: "docs" }, spec: { title } });

it("runWebhooks() answers with a certificate that the API server trusts", async () => {
  const clock = new VirtualClock(Date.now());
  const cluster = await openMemoryCluster({ clock });
  const { client } = cluster;
  const service = { namespace: "default", name: "sites-webhooks" };
  const clientOf = (path: string) => ({ service: { ...service, path } });
  await client.create(CUSTOM_RESOURCE_DEFINITIONS, definitionOf(sites, clientOf));
  for (const one of webhookConfigurations([sites], clientOf)) {
    await client.create(one.kind === VALIDATING.kind ? VALIDATING : MUTATING, one);
  }
  const dependencies = { client, clock, logger: silentLogger };
  const start = () =>
    runWebhooks([sites], { namespace: "default", host: "127.0.0.1", port: 0 }, dependencies);
  const [one, other] = [await start(), await start()];
  const { webhooks = [] } = await client.get(VALIDATING, { name: "sites.example.com" });
  const caBundle = webhooks[0]?.clientConfig.caBundle ?? "";
  const ca = Buffer.from(caBundle, "base64");
  const definition = await client.get(CUSTOM_RESOURCE_DEFINITIONS, { name: "sites.example.com" });
  expect(definition.spec.conversion?.webhook?.clientConfig).toEqual({
    caBundle,
    service: { ...service, path: "/convert/sites.example.com", port: 443 },
  });
  const ask = async (port: number, verb: string, object: Site, oldObject?: Site) => {
    const call = request({
      host: "127.0.0.1",
      port,
      path: `/${verb}/sites.example.com`,
      method: "POST",
      ca,
      servername: "sites-webhooks.default.svc",
      agent: false,
    });
    call.end(JSON.stringify({ request: { uid: "1", object, oldObject } }));
    const [response] = (await once(call, "response")) as [IncomingMessage];
    return JSON.parse(await text(response)).response;
  };
  expect(await ask(one.port, "validate", site("a"))).toEqual({ uid: "1", allowed: true });
  expect(await ask(other.port, "validate", site("b"), site("a"))).toEqual({
    uid: "1",
    allowed: false,
    status: { message: "title: it cannot change", code: 403 },
  });
  const { patch } = await ask(one.port, "mutate", site(" a "));
  expect(JSON.parse(Buffer.from(patch, "base64").toString())).toEqual([
    { op: "add", path: "/spec", value: { title: "a" } },
  ]);
  expect((await client.list(SECRETS)).items.map(({ metadata }) => metadata.name)).toEqual([
    service.name,
  ]);
  await Promise.all([one.close(), other.close()]);
  await cluster.close();
});

it("ensureCertificates() renews certificates before they expire, and keeps the CA key", () => {
  const clock = new VirtualClock(Date.UTC(2026, 0));
  const options = { clock, names: ["a.b.svc"] };
  const first = ensureCertificates(undefined, options);
  clock.advance(200 * DAY_MS);
  expect(ensureCertificates(first, options)).toBe(first);
  clock.advance(120 * DAY_MS);
  const second = ensureCertificates(first, options);
  expect(second["tls.crt"]).not.toBe(first["tls.crt"]);
  expect(second["ca.crt"]).toBe(first["ca.crt"]);
  clock.advance(3_000 * DAY_MS);
  const third = ensureCertificates(second, options);
  expect(third["ca.crt"]).not.toBe(first["ca.crt"]);
  const authority = new X509Certificate(third["ca.crt"]).publicKey;
  expect(
    [first, second, third].map((one) => new X509Certificate(one["tls.crt"]).verify(authority)),
  ).toEqual([true, true, true]);
});

it("ensureCertificates() replaces certificates issued while the clock was ahead", () => {
  const nowMs = Date.UTC(2026, 0);
  const early = ensureCertificates(undefined, { clock: new VirtualClock(nowMs + 14 * DAY_MS) });
  const renewed = ensureCertificates(early, { clock: new VirtualClock(nowMs) });
  for (const name of ["ca.crt", "tls.crt"] as const) {
    expect(Date.parse(new X509Certificate(renewed[name]).validFrom)).toBeLessThan(nowMs);
  }
});

const DAY_MS = 86_400_000;
