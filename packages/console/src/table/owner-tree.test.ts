import { expect, it } from "vitest";
import { ownerTree, type OwnedObject } from "./owner-tree.js";

const object = (name: string, ...owners: readonly string[]): OwnedObject => ({
  type: "pods",
  kind: "Pod",
  name,
  uid: name,
  owners,
});
const names = (tree: ReturnType<typeof ownerTree>): unknown => [
  tree.name,
  ...tree.owned.map(names),
];

it("ownerTree() puts objects below their owners", () => {
  const objects = [
    object("pod-1", "set"),
    object("set", "web"),
    object("pod-2", "set"),
    object("x"),
  ];
  expect(names(ownerTree(object("web"), objects))).toEqual(["web", ["set", ["pod-1"], ["pod-2"]]]);
});

it("ownerTree() terminates when objects own each other", () => {
  const objects = [object("a", "b"), object("b", "a")];
  expect(names(ownerTree(object("a", "b"), objects))).toEqual(["a", ["b"]]);
});
