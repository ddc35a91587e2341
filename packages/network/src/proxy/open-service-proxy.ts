/** Selects the proxy mode: the configured mode, or the best available one. */
import { errorText } from "@sagong/base";
import { needsLocalhostListener, LocalhostPortsProxy } from "./nftables/localhost-ports.ts";
import { NftablesProxy, type NftablesProxyOptions } from "./nftables/nftables-proxy.ts";
import { OnDemandProxy } from "./on-demand/on-demand-proxy.ts";
import type { ServiceProxy } from "./service-proxy.ts";
import {
  UserspaceProxy,
  type UserspaceProxyDependencies,
  type UserspaceProxyOptions,
} from "./userspace/userspace-proxy.ts";

/** `auto`: nftables if it is available, otherwise userspace. */
export type ProxyMode = "auto" | "nftables" | "userspace";
export const PROXY_MODES: readonly ProxyMode[] = ["auto", "nftables", "userspace"];

/** Opens the proxy. Rejects if `nftables` is required but not available. */
export async function openServiceProxy(
  mode: ProxyMode,
  options: NftablesProxyOptions & UserspaceProxyOptions,
  dependencies: UserspaceProxyDependencies,
): Promise<ServiceProxy> {
  const { logger } = dependencies;
  let reason = "requested";
  if (mode !== "userspace") {
    try {
      const kernel = await NftablesProxy.open(options, logger);
      logger.info("services are forwarded by the kernel", {
        mode: kernel.name,
        table: options.tableName,
      });
      const atLocalhost = { ...options, ownRanges: [], isOwn: needsLocalhostListener };
      const onDemand = new OnDemandProxy(kernel, dependencies);
      return new LocalhostPortsProxy(onDemand, new UserspaceProxy(atLocalhost, dependencies));
    } catch (error) {
      if (mode === "nftables") throw error;
      reason = errorText(error);
    }
  }
  const proxy = new UserspaceProxy(options, dependencies);
  logger.info("services are forwarded by this process", { mode: proxy.name, reason });
  return proxy;
}
