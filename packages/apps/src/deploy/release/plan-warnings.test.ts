import { BACKUP } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import { DATA_FOLDERS } from "@sagong/api/extensions";
import { expect, it } from "vitest";
import { testObject } from "../../testing/released-app.ts";
import {
  changeWarnings,
  describeTakenRoutes,
  folderWarnings,
  repositoryFolders,
} from "./plan-warnings.ts";
import { normalizeObjects } from "./release-content.ts";

function ingress(name: string, ...hosts: readonly string[]): KubeObject {
  const spec = { rules: hosts.map((host) => ({ host })) };
  return testObject("Ingress", name, { apiVersion: "networking.k8s.io/v1", spec });
}

function backups(repository: string, password: string): readonly KubeObject[] {
  const objects = [
    testObject("Pod", "db", { metadata: { name: "db", annotations: { [BACKUP]: "backup" } } }),
    testObject("Secret", "backup", { stringData: { repository, RESTIC_PASSWORD: password } }),
  ];
  return normalizeObjects(objects, "shop");
}

it("changeWarnings() names a domain that is lost, but not one that moves", () => {
  expect(changeWarnings([ingress("web", "a.test", "b.test")], [ingress("new", "b.test")])).toEqual([
    "Warning: the domain a.test is no longer served.",
  ]);
});

it("folderWarnings() names only the nodes that do not allow the folder, and keeps their others", () => {
  const nodes = Object.entries({ a: "/mnt/a", b: "", c: "", d: "/other" }).map(([name, text]) => ({
    metadata: { name, annotations: { [DATA_FOLDERS]: text } },
  }));
  const folders = repositoryFolders(backups("/mnt/a/", "x"));
  expect(folderWarnings(folders, nodes)).toEqual([
    expect.stringMatching(/create \/mnt\/a .* nodes b c --overwrite \S+=\/mnt\/a$/),
    expect.stringMatching(/nodes d --overwrite \S+=\/other,\/mnt\/a$/),
  ]);
  expect(folderWarnings(folders, nodes.slice(0, 1))).toEqual([]);
  expect(repositoryFolders(backups("s3:host/bucket", "x"))).toEqual([]);
});

it("describeTakenRoutes() names another namespace with the same host and path", () => {
  const route = (namespace: string, path: string): KubeObject =>
    testObject("Ingress", "web", {
      metadata: { name: "web", namespace },
      spec: { rules: [{ http: { paths: [{ path }] } }] },
    });
  const live = [route("copy", "/"), route("blog", "/blog"), route("shop", "/")];
  expect(describeTakenRoutes([route("copy", "/")], live, "copy")).toEqual([
    expect.stringContaining("the namespace shop already serves */"),
  ]);
});
