import { checkOptions, unknownOptionMessage } from "@sagong/base";
import { expect, it } from "vitest";
import { connectCluster, connectStore } from "./client/index.ts";
import { startCluster, startStore } from "./index.ts";
import { startCluster as startTestCluster } from "./testing/index.ts";

/**
 * Hides an object's fields from the compiler, so that a test can pass options like an untyped
 * JavaScript caller.
 */
const asUntyped = (options: object): object => options;

it.each([
  [{ nodes: 3 }, undefined],
  [{ node: 3 }, 'unknown option "node" (did you mean nodes?)'],
  [{ owner: "ada" }, undefined],
])("unknownOptionMessage() for %j returns %j", (options: object, error) => {
  expect(
    unknownOptionMessage<{ nodes?: 1; members?: 1 }>(options, { members: true, nodes: true }),
  ).toBe(error);
});

it("checkOptions() names the calling function in its error", () => {
  const options: { nodes?: 1 } = asUntyped({ node: 1 });
  expect(() => checkOptions("f()", options, { nodes: true })).toThrow('f(): unknown option "node"');
});

it("functions of the package refuse misspelt options", async () => {
  const node = asUntyped({ node: 3 });
  await expect(startCluster(node)).rejects.toThrow("did you mean nodes?");
  await expect(startTestCluster(node)).rejects.toThrow("did you mean nodes?");
  await expect(startStore(asUntyped({ dataDIR: "x" }))).rejects.toThrow("did you mean dataDir?");
  const endpoint = asUntyped({ endpoint: "127.0.0.1:2379" });
  expect(() => connectStore(endpoint)).toThrow(
    'connectStore(): unknown option "endpoint" (did you mean endpoints?)',
  );
  expect(() => connectStore({ tls: asUntyped({ cacert: "x" }) })).toThrow('option "cacert"');
  expect(() => connectCluster(asUntyped({ kubeConfig: "x" }))).toThrow("did you mean kubeconfig?");
});
