/** Judges pod networks, the firewall and ports. Pure. */
import type { FirewallBlock } from "@sagong/node";
import type { RootlessProblem } from "@sagong/node/runtime";
import { userNamespaceBlocker } from "./containers.ts";
import {
  capitalize,
  commandFor,
  type Finding,
  okFinding,
  problemFinding,
  skippedFinding,
  warningFinding,
  withSudoIfNeeded,
} from "./finding.ts";
import type { DoctorTarget, MachineFacts } from "./machine-facts.ts";

export interface PodNetworkFacts {
  readonly obstacles: readonly RootlessProblem[];
}

export interface FirewallFacts {
  readonly blocks: readonly FirewallBlock[];
}

export interface PortFacts {
  /** The command that opens ports below 1024. Undefined if services can already use these ports. */
  readonly lowPortsFix: string | undefined;
  /** Undefined if the cluster may be using its ports. */
  readonly ports?: {
    readonly taken: readonly { readonly port: number; readonly part: string }[];
    /** Sentences about ingress ports. A cluster starts even if these ports are unavailable. */
    readonly ingress: readonly string[];
    readonly freeOffset: number | undefined;
  };
}

export function diagnosePodNetwork(
  { obstacles }: PodNetworkFacts,
  machine: MachineFacts,
): readonly Finding[] {
  const check = "pod-network";
  const own = obstacles.filter(({ blocks }) => blocks !== "users");
  if (own.length === 0) return [okFinding(check, "Pods can have networks of their own")];
  return own.map((obstacle) => {
    const { blocks, cause, fix } = obstacle;
    if (obstacle === userNamespaceBlocker(machine))
      return skippedFinding(check, "No network was created: this user has no user namespace");
    const start = `${capitalize(cause)}, so pods`;
    return blocks === "networks"
      ? problemFinding(check, `${start} cannot have networks of their own`, fix)
      : warningFinding(check, `${start} with networks of their own reach no other machine`, fix);
  });
}

/** `podsWork`: whether the pod check of a running cluster has passed. Undefined if none ran. */
export function diagnoseFirewall(
  { blocks }: FirewallFacts,
  podsWork: boolean | undefined,
): readonly Finding[] {
  if (blocks.length === 0) return [okFinding("firewall", "No rule drops the traffic of pods")];
  return blocks.map(({ cause, fix, isOpenedByNode }) => {
    if (isOpenedByNode && podsWork !== false)
      return okFinding(
        "firewall",
        `${cause.replace(/, so .*$/, "")}. A node adds rules that let its pods through`,
      );
    // An earlier rule that this analysis does not understand may accept the packets.
    if (podsWork)
      return warningFinding("firewall", `${cause}. The pod check has passed all the same`, fix);
    return problemFinding("firewall", cause, fix);
  });
}

export function diagnosePorts(
  { lowPortsFix, ports }: PortFacts,
  { target, machine }: { readonly target: DoctorTarget; readonly machine: MachineFacts },
): readonly Finding[] {
  const low =
    "This user may not listen at low ports, so services have no names and no ports below 1024. Start the cluster again after the fix. Pod networks need no setting";
  const lowPorts =
    lowPortsFix === undefined
      ? []
      : [warningFinding("ports", low, withSudoIfNeeded(lowPortsFix, machine))];
  if (!ports)
    return [skippedFinding("ports", "The cluster may be using its ports itself"), ...lowPorts];
  const { taken, ingress, freeOffset } = ports;
  const fix =
    freeOffset === undefined
      ? withSudoIfNeeded("ss --listening --tcp --udp --numeric --processes", machine)
      : commandFor(target, `start --port-offset ${freeOffset}`);
  const list = taken.map(({ port, part }) => `${port} for ${part}`).join(", ");
  const found = [
    ...(taken.length === 0
      ? []
      : [problemFinding("ports", `Other programs use ports that the cluster needs: ${list}`, fix)]),
    ...ingress.map((sentence) => warningFinding("ports", sentence, fix)),
  ];
  return [
    ...(found.length === 0 ? [okFinding("ports", "The cluster's ports are free")] : found),
    ...lowPorts,
  ];
}
