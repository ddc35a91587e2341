import { type KindDefinition, POD } from "@sagong/api/kinds";
import { describe, expect, it } from "vitest";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";
import { AdmissionChain } from "./admission-chain.ts";
import { SERVER_CONTEXT } from "./write-context.ts";

const READER = {} as AdmissionReader; // These plug-ins read nothing.
const CREATION: AdmissionRequest = {
  operation: "create",
  kind: POD as KindDefinition, // The chain does not need the type.
  context: SERVER_CONTEXT,
  object: { metadata: { name: "" } },
  before: undefined,
};

/** Creates a plug-in that appends its own name to the object's name. */
function nameAppendingPlugin(name: string, more: Partial<AdmissionPlugin> = {}): AdmissionPlugin {
  return {
    name,
    operations: ["create"],
    admit: ({ object }) => ({ metadata: { name: `${object.metadata.name}${name}` } }),
    ...more,
  };
}

describe("AdmissionChain.admit()", () => {
  it("passes the object through the plug-ins, and skips plug-ins that do not apply", async () => {
    const chain = new AdmissionChain([
      nameAppendingPlugin("a"),
      nameAppendingPlugin("b", { operations: ["update"] }),
      nameAppendingPlugin("c", { resources: ["services"] }),
      nameAppendingPlugin("d", { resources: ["pods"] }),
    ]);
    expect((await chain.admit(CREATION, READER)).metadata.name).toBe("ad");
    const context = { ...SERVER_CONTEXT, subresource: "binding" };
    expect((await chain.admit({ ...CREATION, context }, READER)).metadata.name).toBe("");
  });

  it("reruns exactly once if a plug-in requests it", async () => {
    const seen: boolean[] = [];
    const restless = nameAppendingPlugin("b", {
      admit: ({ object, rounds }) => {
        seen.push(rounds?.isSecond ?? false);
        rounds?.requestReinvocation();
        return object;
      },
    });
    const chain = new AdmissionChain([nameAppendingPlugin("a"), restless]);
    expect((await chain.admit(CREATION, READER)).metadata.name).toBe("aa");
    expect(seen).toEqual([false, true]);
  });
});
