/** Decides what a release changes in the cluster's ACME settings, and what its plan says about that. */
import { ACME_ENABLE_COMMAND, ACME_SETTINGS } from "@sagong/addons/annotations";
import { CONFIG_MAPS, ifFound, isApiError, type KubeObject } from "@sagong/api";
import type { Session } from "@sagong/client/session";
import { type AcmeChoice, applyAcmeSettings, settingsObject } from "../acme-settings.ts";
import { acmeRequestsOf } from "./report-addresses.ts";

export interface AcmePlan {
  /** Lines for the plan. The user must agree to them before `apply`. */
  readonly changes: readonly string[];
  readonly warnings: readonly string[];
  /** Whether ACME is on after `apply`. Undefined if that is unknown. */
  readonly isEnabled: boolean | undefined;
  apply(session: Session): Promise<void>;
}

interface AcmeWish {
  readonly choice: AcmeChoice;
  readonly objects: readonly KubeObject[];
  /** Objects of the previous release. */
  readonly before: readonly KubeObject[];
}

const NOT_ALLOWED = `The release gets no certificates until an administrator has turned them on: ${ACME_ENABLE_COMMAND}`;

export async function planAcme(session: Session, wish: AcmeWish): Promise<AcmePlan> {
  const { choice, objects, before } = wish;
  const given = Object.entries(choice).flatMap(([key, value]) => (value === undefined ? [] : key));
  const unchanged = { changes: [], warnings: [], apply: () => Promise.resolve() };
  if (given.length === 0 && !needsCertificates(objects))
    return { ...unchanged, isEnabled: undefined };
  const isEnabled = await hasSettings(session);
  if (given.length === 0 && isEnabled) return { ...unchanged, isEnabled };
  // A flag must not be dropped: the certificates would come from another authority than it names.
  if (given.length === 0 && !(await mayCreateSettings(session))) {
    // A team that may not read the settings is warned once. Afterwards, the events tell the state.
    const isNews = isEnabled === false || !needsCertificates(before);
    const warning = `you may not create configmap/acme in kube-system. ${NOT_ALLOWED}`;
    return { ...unchanged, warnings: isNews ? [warning] : [], isEnabled };
  }
  const authority = choice.server || "Let's Encrypt";
  const terms = `Certificates by ACME are turned on for the whole cluster. This accepts the terms of ${authority}.`;
  const settings = `These ACME settings are set for the whole cluster: ${given.join(", ")}`;
  return {
    changes: [
      ...(isEnabled && !choice.server ? [] : [terms]),
      ...(given.length > 0 ? [settings] : []),
    ],
    warnings: [],
    isEnabled: true,
    apply: ({ calls }) => applyAcmeSettings(calls, choice),
  };
}

function needsCertificates(objects: readonly KubeObject[]): boolean {
  return objects.flatMap(acmeRequestsOf).some(({ hosts }) => hosts.length > 0);
}

/** Undefined if the user may not read the settings. */
async function hasSettings({ calls }: Session): Promise<boolean | undefined> {
  try {
    return (await ifFound(calls.get(CONFIG_MAPS, ACME_SETTINGS))) !== undefined;
  } catch (error) {
    if (isApiError(error, "Forbidden")) return undefined;
    throw error;
  }
}

async function mayCreateSettings({ calls }: Session): Promise<boolean> {
  try {
    await calls.create(CONFIG_MAPS, settingsObject({}), { dryRun: true });
    return true;
  } catch (error) {
    // An admission policy refuses with `Invalid`.
    if (isApiError(error, "Forbidden", "Invalid")) return false;
    if (isApiError(error, "AlreadyExists")) return true;
    throw error;
  }
}
