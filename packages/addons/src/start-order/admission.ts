/**
 * StartOrder adds a scheduling gate to each pod with the annotation `sagong.dev/wait-for`. The gate
 * has the annotation's name. The controller manager removes the gate when the awaited workloads
 * have started.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { admissionForbidden, type AdmissionPlugin } from "@sagong/apiserver";
import { errorText } from "@sagong/base";
import { parseWaitFor, WAIT_FOR } from "../annotations/index.ts";

export const START_ORDER: AdmissionPlugin = {
  name: "StartOrder",
  operations: ["create"],
  resources: ["pods"],
  admit: (request) => {
    const pod = request.object as Pod; // The resource determines the type.
    const text = pod.metadata.annotations?.[WAIT_FOR];
    const { schedulingGates = [], nodeName } = pod.spec ?? {};
    // A pod that already has a node, such as a static pod, bypasses the scheduler.
    if (text === undefined || !pod.spec || nodeName) return pod;
    try {
      if (parseWaitFor(text).length === 0) return pod;
    } catch (error) {
      throw admissionForbidden(request, `metadata.annotations[${WAIT_FOR}]: ${errorText(error)}`);
    }
    if (schedulingGates.some(({ name }) => name === WAIT_FOR)) return pod;
    const gates = [...schedulingGates, { name: WAIT_FOR }];
    return { ...pod, spec: { ...pod.spec, schedulingGates: gates } };
  },
};
