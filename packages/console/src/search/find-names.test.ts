import { expect, it } from "vitest";
import { findNames, MAX_FOUND, type TypeNames } from "./find-names.ts";

function typeOf(kind: string, paths: readonly string[]): TypeNames {
  const names = paths.map((path) => {
    const [namespace, name = ""] = path.split("/");
    return { namespace, name };
  });
  return { type: `${kind}s`, kind, aliases: [kind, `${kind}s`], names };
}

const find = (types: readonly TypeNames[], text: string): string[] =>
  findNames(types, text).map(({ kind, namespace, name }) => `${kind} ${namespace}/${name}`);

const TYPES = [
  typeOf("deployment", ["shop/old-web", "shop/web", "blog/web", "shop/api"]),
  typeOf("pod", ["shop/web-1"]),
  typeOf("service", ["shop/web"]),
];

it("findNames() ranks whole names first, then beginnings, then parts", () => {
  expect(find(TYPES, "WEB")).toEqual([
    "deployment shop/web",
    "deployment blog/web",
    "service shop/web",
    "pod shop/web-1",
    "deployment shop/old-web",
  ]);
  expect(find(TYPES, " ")).toEqual([]);
});

it("findNames() narrows the search by a kind or a namespace", () => {
  expect(find(TYPES, "service/web")).toEqual(["service shop/web"]);
  expect(find(TYPES, "web blog")).toEqual(["deployment blog/web"]);
  expect(find(TYPES, "web nowhere")).toEqual([]);
});

it("findNames() limits the result, and many pods do not hide other types", () => {
  const pods = Array.from({ length: 50_000 }, (_, index) => `shop/web-${index}`);
  const types = [typeOf("pod", pods), typeOf("secret", ["shop/old-web"])];
  expect(find(types, "web")).toHaveLength(MAX_FOUND);
  expect(find(types, "web")[4]).toBe("secret shop/old-web");
  expect(find(types, "web-4999")[0]).toBe("pod shop/web-4999");
});
