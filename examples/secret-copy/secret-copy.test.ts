import { simulate } from "sagong/testing";
import { expect, it } from "vitest";
import { copies } from "./secret-copy.ts";

const namespace = (name = "", team = "") => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name, labels: { team } },
});
const secret = (token = "") => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "registry" },
  stringData: { token },
});
const copy = {
  apiVersion: "example.com/v1",
  kind: "SecretCopy",
  metadata: { name: "registry" },
  spec: { namespace: "default", secret: "registry", to: "team=shop" },
};

it("follows the secret and the labels", async () => {
  await simulate(copies, {
    objects: [copy, secret("old"), namespace("a", "shop"), namespace("b", "blog")],
    changes: [secret("new"), namespace("a", "blog"), namespace("b", "shop")],
    runs: 3,
    check(objects) {
      if (objects.length === 0) return; // Everything was deleted.
      expect(objects.filter(({ kind }) => kind === "Secret")).toMatchObject([
        { metadata: { namespace: "b" }, data: { token: btoa("new") } },
      ]);
    },
  });
});
