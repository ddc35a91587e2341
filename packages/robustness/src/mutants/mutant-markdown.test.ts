import { expect, it } from "vitest";
import { mutantNamed } from "./all-mutants.js";
import { renderMutantMarkdown } from "./mutant-markdown.js";

it("renderMutantMarkdown() lists each mutant under its class, and counts those caught", () => {
  const page = renderMutantMarkdown(
    [
      {
        mutant: mutantNamed("image-without-users"),
        verdict: { kind: "survived", seeds: 40, isAlive: false },
        tookMs: 30_000,
      },
      {
        mutant: mutantNamed("lease-never-ends"),
        verdict: { kind: "caught", guarantee: "hash-kv", seed: 1, text: "", members: 3 },
        tookMs: 900,
      },
    ],
    [{ class: "etcd #1", reason: "there is none" }],
  );

  expect(page).toContain("1 of 2 mistakes were found. The runs took 0.5 minutes");
  expect(page).toMatch(
    /## Bugs that etcd has had\n\n\| mutant .*\n\| --- .*\n\| `image-without-users` \(etcd #14571\) .* \*\*survived\*\* \|  \|  \| 30\.0 \|/,
  );
  expect(page).toMatch(
    /## Lease\n\n.*\n.*\n\| `lease-never-ends` \| .* \| `hash-kv` \| 1 \| 3 \| 0\.9 \|/,
  );
  expect(page).toContain("## Not covered\n\n- etcd #1: there is none");
});
