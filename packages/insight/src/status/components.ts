/** The parts of the control plane that do not work, such as a full store or a silent member. */
import { isApiError } from "@sagong/api";
import type { ObjectSession } from "@sagong/client/objects";
import { type Answer, problemAnswer } from "../why/answer.ts";

interface ComponentStatusList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly conditions?: readonly { readonly status: string; readonly message?: string }[];
  }[];
}

/** kube-apiserver looks for the other components on its own machine, where they often do not run. */
const LOCAL_PROBE = /Get "?https?:\/\/127\.0\.0\.1:102\d\d\//;

export async function explainComponents(
  { calls }: ObjectSession,
  onUnchecked: (phrase: string) => void,
): Promise<readonly Answer[]> {
  const path = "/api/v1/componentstatuses";
  try {
    // The server warns that this type is deprecated. The server also defines the response's format.
    const list = await calls.withoutWarnings().json({ method: "GET", path });
    return (list as ComponentStatusList).items.flatMap(({ metadata, conditions = [] }) => {
      const bad = conditions.find(({ status }) => status === "False");
      const text = `is not healthy: ${bad?.message ?? "it does not say why"}`;
      return bad && !LOCAL_PROBE.test(text)
        ? problemAnswer(`componentstatus/${metadata.name}`, text)
        : [];
    });
  } catch (error) {
    if (!isApiError(error)) throw error;
    // The past has no such state, and some servers do not have the type.
    if (calls.pastRevision === undefined && error.code !== 404)
      onUnchecked(`the control plane: ${error.code === 403 ? "forbidden" : error.message}`);
    return [];
  }
}
