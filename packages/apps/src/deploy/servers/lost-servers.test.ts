import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { describeLostVolumes, withReinstalled } from "./lost-servers.ts";
import { parseServerFacts } from "./server-facts.ts";
import type { Survey, SurveyContext } from "./survey-servers.ts";

const EMPTY =
  "system=Linux\nprocessor=x86_64\naddresses=10.0.0.2\nsystemd=yes\ndata=/var/lib/sagong/.sagong";

it.each([
  ["offers an empty server", "", ["b"]],
  ["skips a server that still has its service", "command=", []],
  ["skips a server with another address", "addresses=10.0.0.9", []],
  ["skips a server that another program uses", "port=0050", []],
])("withReinstalled() %s", async (_, line, replaced) => {
  const survey = {
    cluster: { nodes: [{ name: "b", address: "10.0.0.2", isReady: false }] },
    list: { servers: [{ name: "b", destination: "root@b" }] },
    added: [],
    problems: [],
  };
  const context = {
    pool: { inspect: () => parseServerFacts(`${EMPTY}\n${line}`) },
    progress: { say: () => {} },
  };
  // The function reads only these fields.
  const { added } = await withReinstalled(
    survey as unknown as Survey,
    context as unknown as SurveyContext,
  );
  expect(added.map(({ replaces }) => replaces)).toEqual(replaced);
});

it("describeLostVolumes() restores only the volumes of the lost server", () => {
  const volumes = ["a", "b"].map((node): PersistentVolume => {
    const matchFields = [{ key: "metadata.name", operator: "In", values: [node] }];
    const claimRef = { namespace: "shop", name: `data-${node}` };
    return {
      metadata: {},
      spec: { claimRef, nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields }] } } },
      status: { phase: "Bound" },
    };
  });
  expect(describeLostVolumes(volumes, "b", { servers: [] })).toEqual([
    expect.stringMatching(/sagong backup restore data-b --namespace shop$/),
  ]);
});
