import { expect, it } from "vitest";
import { groupKeys } from "./group-keys.ts";

const group = (prefix: string, ...keys: string[]): readonly string[] =>
  groupKeys(
    keys.map((key) => ({ key, revision: 1 })),
    prefix,
  ).map((one) => (one.kind === "folder" ? `${one.prefix}…` : one.key));

it("groupKeys() groups keys by the next slash after the prefix", () => {
  const keys = ["/registry/pods/a/web", "/registry/pods/b/web", "/registry/ranges", "greeting"];
  expect(group("", ...keys)).toEqual(["/registry/…", "greeting"]);
  expect(group("/reg", ...keys.slice(0, 3))).toEqual(["/registry/…"]);
  expect(group("/registry/", ...keys.slice(0, 3))).toEqual([
    "/registry/pods/…",
    "/registry/ranges",
  ]);
  expect(group("/registry/pods/a/", "/registry/pods/a/web")).toEqual(["/registry/pods/a/web"]);
});

it("groupKeys() keeps a key that is also a prefix of other keys", () => {
  expect(group("", "app", "app/a", "app/b", "apple")).toEqual(["app", "app/…", "apple"]);
  expect(group("app/", "app/", "app//a", "app/b")).toEqual(["app/", "app//…", "app/b"]);
});
