/** Finds the reasons why a running pod could not start again. Pure. */
import {
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  RESOURCE_CLAIM_TEMPLATES,
  SECRETS,
  SERVICE_ACCOUNTS,
  type Stored,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ObjectReference } from "../../../references/object-reference.ts";
import { referencesOf } from "../../../references/references-of.ts";
import { type Answer, nameOf, problemAnswer } from "../../answer.ts";
import type { Facts } from "../../facts.ts";
import { podTemplate } from "../pod-template.ts";
import { explainClaim } from "../../storage/explain-claim.ts";
import {
  explainAbsence,
  explainBrokenReferences,
  isDataReference,
} from "../../broken-reference.ts";

const VERB = "is running, but could not start again: it needs";

/** The result may contain healthy answers, which are only remarks. */
export function explainNextStart(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const about = nameOf("pod", pod);
  const hasOwner = pod.metadata.ownerReferences?.some(({ controller }) => controller) ?? false;
  // Classes and templates only matter when a pod is created.
  const references = referencesOf(PODS, pod).filter(
    ({ resource }) => hasOwner || (resource.namespaced && resource !== RESOURCE_CLAIM_TEMPLATES),
  );
  const problems = [
    ...explainFailingClaims(facts, pod, references),
    ...explainBrokenReferences(facts, { about, verb: VERB }, references),
    // Many charts name a pull secret that public images do not need. Only its deletion is alarming.
    ...explainMissingPullSecrets(facts, pod).map((one) =>
      one.change ? one : { ...one, isWell: true, help: [] },
    ),
  ];
  // The successor of an outdated pod has other references.
  return problems.length > 0 && podTemplate(facts, pod)?.isOld ? [] : problems;
}

/** Claims of a pod that are being deleted, or that have lost their volume. */
export function explainFailingClaims(
  facts: Facts,
  pod: Stored<Pod>,
  references: readonly ObjectReference[],
): readonly Answer[] {
  return references.flatMap(({ resource, namespace, name, field }) => {
    if (resource !== PERSISTENT_VOLUME_CLAIMS) return [];
    const claim = facts.get(PERSISTENT_VOLUME_CLAIMS, { namespace, name });
    if (!claim || !(claim.metadata.deletionTimestamp || claim.status?.phase === "Lost")) return [];
    const cause = explainClaim(facts, claim);
    const text = `${VERB} ${cause.about}`;
    return problemAnswer(nameOf("pod", pod), text, { field, causes: [cause] });
  });
}

export function explainMissingPullSecrets(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const referrer = { about: nameOf("pod", pod), verb: "pulls its images with" };
  return referencesOf(PODS, pod)
    .filter((one) => one.resource === SECRETS && !isDataReference(one))
    .flatMap((reference) => {
      const { namespace, name, field } = reference;
      const secret = facts.find(SECRETS, { namespace, name });
      const create = `kubectl create secret docker-registry ${name} -n ${namespace} --docker-server=… --docker-username=… --docker-password=…`;
      if (secret === "absent") return explainAbsence(facts, referrer, reference, create);
      if (!secret?.type || secret.type.startsWith("kubernetes.io/docker")) return [];
      const text = `${referrer.verb} secret/${name}, which has the type ${secret.type} instead of kubernetes.io/dockerconfigjson`;
      return problemAnswer(referrer.about, text, { field, help: [`delete it, then: ${create}`] });
    });
}

/** Whether the API server refuses to create a pod without the named object. */
export function isAdmissionReference({ resource }: ObjectReference): boolean {
  return resource === SERVICE_ACCOUNTS || !resource.namespaced;
}
