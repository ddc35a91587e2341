import { describe, expect, it } from "vitest";
import { moveCommandToFront } from "./command-first.ts";

describe("moveCommandToFront()", () => {
  it.each([
    ["get pods -n shop", "get pods -n shop"],
    ["-n shop get pods", "get pods -n shop"],
    ["--context=a -nshop exec web -- ls -l", "exec web --context=a -nshop -- ls -l"],
    ["--kubeconfig file get pods", "get pods --kubeconfig file"],
    ["--version", "--version"],
    ["-n", "-n"],
  ])("reorders %s to %s", (typed, meant) => {
    expect(moveCommandToFront(typed.split(" "))).toEqual(meant.split(" "));
  });
});
