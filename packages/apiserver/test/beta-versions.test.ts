import { generateKeyPairSync, sign } from "node:crypto";
import { servedKinds } from "@sagong/api";
import { GO_AUTHORITY, POD_REQUEST } from "@sagong/fixtures/pod-certificates";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { at, openServer, type ServerFixture } from "./fixture.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
  const { catalogue } = server.cluster.registry;
  for (const kind of servedKinds("api/all=true")) if (!catalogue.find(kind)) catalogue.add(kind);
});
afterAll(() => server.close());

const send = async (method: string, path: string, body?: unknown) =>
  server.send({ method, path, body });

describe("beta versions", () => {
  it("are aliases of the stable version, and warn about their planned removal", async () => {
    const path = "/apis/networking.k8s.io/v1beta1/servicecidrs";
    const body = { metadata: { name: "more" }, spec: { cidrs: ["10.9.0.0/24"] } };
    const made = await send("POST", path, body);
    expect(made.json()).toMatchObject({ apiVersion: "networking.k8s.io/v1beta1" });
    expect(made.headers["warning"]).toContain(
      "networking.k8s.io/v1beta1 ServiceCIDR is deprecated in v1.34+, unavailable in v1.37+; use networking.k8s.io/v1 ServiceCIDR",
    );
    const stable = await send("GET", "/apis/networking.k8s.io/v1/servicecidrs/more");
    expect(stable.json()).toMatchObject({ apiVersion: "networking.k8s.io/v1", spec: body.spec });
    const group = (await send("GET", "/apis/networking.k8s.io")).json();
    expect(at(group, "preferredVersion.version")).toBe("v1");
  });

  it("keep a device claim's request fields inline, whereas v1 nests them", async () => {
    const of = (version: string) =>
      `/apis/resource.k8s.io/${version}/namespaces/default/resourceclaims`;
    const old = [{ name: "gpu", deviceClassName: "gpu.example.com" }];
    const body = { metadata: { name: "claim" }, spec: { devices: { requests: old } } };
    const made = await send("POST", of("v1beta1"), body);
    expect([made.status, made.json()["spec"]]).toMatchObject([201, body.spec]);
    const stable = (await send("GET", `${of("v1")}/claim`)).json();
    expect(at(stable, "spec.devices.requests.0")).toMatchObject({
      name: "gpu",
      exactly: { deviceClassName: "gpu.example.com", allocationMode: "ExactCount", count: 1 },
    });
    const second = (await send("GET", `${of("v1beta2")}/claim`)).json();
    expect(second["spec"]).toEqual(stable["spec"]);
  });

  it("keep a device's attributes under `basic`", async () => {
    const of = (version: string) => `/apis/resource.k8s.io/${version}/resourceslices`;
    const attributes = { model: { string: "a100" } };
    const spec = {
      driver: "gpu.example.com",
      nodeName: "node-1",
      pool: { name: "node-1", generation: 1, resourceSliceCount: 1 },
      devices: [{ name: "gpu-0", basic: { attributes } }],
    };
    const made = await send("POST", of("v1beta1"), { metadata: { name: "slice" }, spec });
    expect([made.status, made.json()["spec"]]).toMatchObject([201, spec]);
    const stable = (await send("GET", `${of("v1")}/slice`)).json();
    expect(at(stable, "spec.devices")).toEqual([{ name: "gpu-0", attributes }]);
  });

  it("keep the older key fields of a pod certificate request", async () => {
    const path = "/apis/certificates.k8s.io/v1beta1/namespaces/default/podcertificaterequests";
    const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const key = {
      pkixPublicKey: publicKey.export({ type: "spki", format: "der" }).toString("base64"),
      proofOfPossession: sign("sha256", Buffer.from("1"), privateKey).toString("base64"),
    };
    const create = (podUID: string) =>
      send("POST", path, {
        metadata: { name: "old" },
        spec: { ...POD_REQUEST, ...key, podUID, stubPKCS10Request: undefined },
      });
    expect(at((await create("2")).json(), "message")).toContain("proof-of-possession");
    expect((await create("1")).json()).toMatchObject({ spec: key });
  });

  it("share one stored object with the other versions", async () => {
    const of = (version: string) => `/apis/certificates.k8s.io/${version}/clustertrustbundles`;
    const spec = { trustBundle: GO_AUTHORITY };
    const made = await send("POST", of("v1alpha1"), { metadata: { name: "roots" }, spec });
    expect(made.status).toBe(201);
    expect((await send("GET", `${of("v1beta1")}/roots`)).json()).toMatchObject({
      apiVersion: "certificates.k8s.io/v1beta1",
      spec,
    });
  });
});
