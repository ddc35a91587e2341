/** Reads the status of a runtime: whether it is ready, and which handlers RuntimeClasses may name. Pure. */
import { CgroupDriver, type StatusResponse } from "@sagong/api/gen/grpc/cri";
import { valueOf } from "./key-values.ts";

export interface RuntimeStatus {
  /** Explains why the pod network is not ready yet. */
  readonly obstacle: string | undefined;
  /** Names of the handlers. The unnamed default handler is omitted. */
  readonly handlers: readonly string[];
  readonly hasUserNamespaces: boolean;
  readonly cgroupDriver: "cgroupfs" | "systemd";
  /** Folder in which the runtime looks for network configurations. */
  readonly networkDir: string;
}

/**
 * containerd's configuration, which is part of a verbose status. Versions before 2 list their
 * handlers only there.
 */
interface ContainerdConfig {
  readonly cni?: { readonly confDir?: string };
  readonly containerd?: {
    readonly runtimes?: Readonly<
      Record<string, { readonly options?: { readonly SystemdCgroup?: boolean } }>
    >;
  };
}

export function readRuntimeStatus(
  answer: StatusResponse,
  driver: number | undefined,
): RuntimeStatus {
  const { containerd, cni } = configOf(answer);
  const runtimes = containerd?.runtimes ?? {};
  const reported = answer.runtimeHandlers.map(({ name }) => name).filter((name) => name !== "");
  const isSystemd =
    driver === undefined
      ? Object.values(runtimes).some(({ options }) => options?.SystemdCgroup === true)
      : driver === CgroupDriver.SYSTEMD;
  return {
    obstacle: findUnmetCondition(answer),
    handlers: reported.length > 0 ? reported : Object.keys(runtimes),
    hasUserNamespaces: answer.runtimeHandlers.some(({ features }) => features?.userNamespaces),
    cgroupDriver: isSystemd ? "systemd" : "cgroupfs",
    networkDir: cni?.confDir ?? NETWORK_DIR,
  };
}

/** Default folder of containerd and CRI-O. CRI-O does not report its folder. */
const NETWORK_DIR = "/etc/cni/net.d";

/** Returns the first unmet condition among the conditions that the kubelet requires. */
export function findUnmetCondition({ status }: StatusResponse): string | undefined {
  for (const needed of ["RuntimeReady", "NetworkReady"]) {
    const condition = status?.conditions.find(({ type }) => type === needed);
    if (condition && !condition.status) return condition.message || condition.reason || needed;
  }
  return undefined;
}

function configOf({ info }: StatusResponse): ContainerdConfig {
  // Only containerd sends this value, and any of its fields may be missing.
  return JSON.parse(valueOf(info, "config") ?? "{}") as ContainerdConfig;
}
