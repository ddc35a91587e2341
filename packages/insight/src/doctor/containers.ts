/** Judges the runtime, overlayfs, user namespaces and control groups. Pure. */
import { basename } from "node:path";
import type { PodCheckStep } from "@sagong/api/extensions";
import { quoteIfNeeded } from "@sagong/base";
import type { RootlessProblem } from "@sagong/node/runtime";
import {
  withSudoIfNeeded,
  capitalize,
  type Check,
  commandFor,
  type Finding,
  isProblem,
  okFinding,
  problemFinding,
  skippedFinding,
  untriedFinding,
  warningFinding,
} from "./finding.ts";
import type { MachineFacts } from "./machine-facts.ts";

export interface ContainerFacts {
  /** Undefined if neither runc nor a usable crun is installed. */
  readonly runc:
    | { readonly path: string; readonly version?: string; readonly error?: string }
    | undefined;
  readonly hasMonitor: boolean;
  /** Whether root can give pods user namespaces of their own. */
  readonly hasOwnUsers: boolean;
  readonly groups: {
    readonly isMounted: boolean;
    readonly isUnified: boolean;
    /** Hierarchies that are mounted read-only. */
    readonly readOnly: readonly string[];
    /** The reason why this user cannot create a group. */
    readonly obstacle: string | undefined;
  };
  readonly dataDir: string;
  /** The folder in which the trials ran. */
  readonly folder: string;
  /** The reason why no trial ran. */
  readonly untried?: string;
  readonly overlay?: "works" | "refused" | "missing";
  /** Undefined if no container was started. */
  readonly container?: Pick<PodCheckStep, "outcome" | "message">;
}

export function diagnoseContainers(
  facts: ContainerFacts,
  machine: MachineFacts,
): readonly Finding[] {
  const groups = diagnoseCgroups(facts, machine);
  return [
    diagnoseRuntime(facts, machine, isProblem(groups)),
    diagnoseOverlay(facts, machine),
    ...diagnoseUserNamespaces(facts, machine),
    groups,
  ];
}

/**
 * The obstacle that forbids user namespaces. Undefined if the user may create a namespace or does
 * not need one.
 */
export function userNamespaceBlocker({ obstacles }: MachineFacts): RootlessProblem | undefined {
  return obstacles.find(({ forbiddenNamespace }) => forbiddenNamespace === "user");
}

function diagnoseRuntime(
  { runc, hasMonitor, container }: ContainerFacts,
  { install }: MachineFacts,
  isExplained: boolean,
): Finding {
  if (!runc)
    return problemFinding("runtime", "runc is not installed, so no image can run", install("runc"));
  const again = install("runc")
    .replace("apt-get install", "$& --reinstall")
    .replace("dnf install", "dnf reinstall");
  // The package manager cannot repair a program that shadows the packaged one.
  const isOfPackage = /^(?:\/usr)?\/s?bin\/\w+$/.test(runc.path);
  const fix = isOfPackage
    ? again
    : `mv ${quoteIfNeeded(runc.path)} ${quoteIfNeeded(`${runc.path}.broken`)}`;
  if (runc.error !== undefined)
    return problemFinding("runtime", `The runtime fails: ${runc.error}`, fix);
  if (!hasMonitor)
    return problemFinding(
      "runtime",
      "perl is not installed, which watches containers",
      install("perl"),
    );
  const name = `${basename(runc.path)} ${runc.version} (${runc.path})`;
  if (container?.outcome === "passed") return okFinding("runtime", `${name} starts a container`);
  if (container && !isExplained)
    return problemFinding("runtime", `${name}: ${container.message}`, fix);
  return skippedFinding(
    "runtime",
    `${name} is installed, but another finding keeps it from starting a container`,
  );
}

function diagnoseOverlay(
  { overlay, untried, folder }: ContainerFacts,
  machine: MachineFacts,
): Finding {
  if (!machine.hasUnshare) return withoutUnshare("overlayfs", machine);
  if (userNamespaceBlocker(machine))
    return skippedFinding("overlayfs", "No overlay was mounted: this user has no user namespace");
  if (overlay === undefined) return untriedFinding("overlayfs", untried ?? "");
  switch (overlay) {
    case "works":
      return okFinding("overlayfs", `Overlays work in ${folder}`);
    case "missing":
      return problemFinding(
        "overlayfs",
        "The kernel has no overlayfs",
        withSudoIfNeeded("modprobe overlay", machine),
      );
    case "refused": {
      const users = machine.mayMount ? "" : " Without root, overlays also need Linux 5.11.";
      return problemFinding(
        "overlayfs",
        `The file system of ${folder} cannot hold the overlays of containers. Use a folder on ext4, XFS or Btrfs, not on NFS or another overlay.${users}`,
        `sagong start --data-dir ${machine.isRoot ? "/var/lib/sagong" : "/var/tmp/sagong"}`,
      );
    }
  }
}

function diagnoseUserNamespaces(
  { hasOwnUsers }: ContainerFacts,
  machine: MachineFacts,
): readonly Finding[] {
  const check = "user-namespaces";
  if (machine.mayMount) {
    if (hasOwnUsers)
      return [okFinding(check, "Pods can have users of their own (hostUsers: false)")];
    const message = "Pods cannot have users of their own (hostUsers: false)";
    return [warningFinding(check, message, "sysctl -w user.max_user_namespaces=15000")];
  }
  if (!machine.hasUnshare) return [withoutUnshare(check, machine)];
  const refusal = userNamespaceBlocker(machine);
  if (refusal) {
    const effect = "so this user can run neither images nor pod networks";
    return [problemFinding(check, `${capitalize(refusal.cause)}, ${effect}`, refusal.fix)];
  }
  const limits = machine.obstacles.filter(({ blocks }) => blocks === "users");
  if (limits.length === 0)
    return [okFinding(check, "This user may create user namespaces, with many ids")];
  return limits.map(({ cause, fix }) =>
    warningFinding(check, `${capitalize(cause)}, so containers can run only as their root`, fix),
  );
}

function withoutUnshare(check: Check, { install }: MachineFacts): Finding {
  return untriedFinding(check, "this machine has no unshare", install("util-linux"));
}

const NEEDS_VERSION_2 =
  "Limits of CPU and memory are not enforced. Without root they need control groups of version 2, and this machine has version 1. The kernel option systemd.unified_cgroup_hierarchy=1 changes that at the next boot";

function diagnoseCgroups(
  { groups, container, dataDir }: ContainerFacts,
  machine: MachineFacts,
): Finding {
  const check = "control-groups";
  const { isMounted, isUnified, readOnly, obstacle } = groups;
  if (!isMounted) {
    const fix = withSudoIfNeeded("mount -t cgroup2 cgroup2 /sys/fs/cgroup", machine);
    return problemFinding(check, "Control groups are not mounted, so no image can run", fix);
  }
  if (obstacle === undefined)
    return okFinding(check, `Control groups of version ${isUnified ? 2 : 1} enforce limits`);
  const unlimited = `Limits of CPU and memory are not enforced: ${obstacle}`;
  if (!machine.mayMount)
    return isUnified
      ? warningFinding(
          check,
          `A cluster that starts from this shell enforces no limits of CPU and memory: ${obstacle}`,
          `systemd-run --user --scope -p Delegate=yes ${commandFor({ dataDir }, "start")}`,
        )
      : warningFinding(check, NEEDS_VERSION_2);
  const fix =
    readOnly.length > 0
      ? readOnly.map((folder) => `mount -o remount,bind,rw ${quoteIfNeeded(folder)}`).join(" && ")
      : "echo 'GRUB_CMDLINE_LINUX=\"$GRUB_CMDLINE_LINUX cgroup_enable=memory systemd.unified_cgroup_hierarchy=1\"' >> /etc/default/grub && update-grub";
  return container?.outcome === "failed" && container.message.includes("cgroup")
    ? problemFinding(check, `No container starts: ${obstacle}`, fix)
    : warningFinding(check, unlimited, fix);
}
