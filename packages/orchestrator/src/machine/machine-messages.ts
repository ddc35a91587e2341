/**
 * Messages between machines and operators through the cluster. They are annotations of the
 * machine's node, and a config map with the removed machines. Pure.
 *
 *   operator: restart=ID ─▶ machine: restarting=ID and a number that grows, every few seconds
 *                        ─▶ machine: restarted=ID, or restart-failed=ID and the reason
 *   operator: leave=ID   ─▶ machine: left=ID after its pods and controllers have ended
 *                        ─▶ operator: lists the machine id as removed and revokes its certificates
 */
import type { ConfigMap, Node } from "@sagong/api/gen/core-v1";

export const NOTES = {
  /** Id of the node's machine. Every join creates a new id. */
  machine: "sagong.dev/machine",
  restart: "sagong.dev/restart",
  restarting: "sagong.dev/restarting",
  restarted: "sagong.dev/restarted",
  restartFailed: "sagong.dev/restart-failed",
  leave: "sagong.dev/leave",
  left: "sagong.dev/left",
  /** Serial numbers of all certificates that the machine ever had, separated by commas. */
  certificates: "sagong.dev/certificates",
} as const;

/** kubeadm's label, which kubectl shows as the node's role. */
export const CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane";

export type Note = keyof typeof NOTES;

export function readMachineAnnotation(node: Node | undefined, note: Note): string | undefined {
  return node?.metadata.annotations?.[NOTES[note]];
}

export function annotationsPatch(changed: Readonly<Partial<Record<Note, string>>>): object {
  const annotations = Object.fromEntries(
    Object.entries(changed).map(([note, text]) => [NOTES[note as Note], text]), // The keys of `changed` are notes.
  );
  return { metadata: { annotations } };
}

/** Config map that maps each removed machine's id to its name. */
export const REMOVED_MACHINES = { namespace: "kube-system", name: "removed-machines" } as const;

/** Config map that maps each revoked certificate's serial number to its machine's name. */
export const REVOKED_CERTIFICATES = {
  namespace: "kube-system",
  name: "revoked-certificates",
} as const;

export function certificatesOf(node: Node | undefined): readonly string[] {
  return readMachineAnnotation(node, "certificates")?.split(",") ?? [];
}

export function wasRemoved(removed: ConfigMap | undefined, machineId: string): boolean {
  return removed?.data?.[machineId] !== undefined;
}
