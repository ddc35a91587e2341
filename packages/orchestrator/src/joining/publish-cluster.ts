/** Publishes the cluster's address and the settings that nodes need to join. */
import { X509Certificate } from "node:crypto";
import { CONFIG_MAPS, ifFound, isApiError, keyOf } from "@sagong/api";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import {
  caCertHash,
  CLUSTER_INFO,
  type ClusterInfo,
  endpointOf,
  readClusterInfo,
  toClusterInfoConfigMap,
} from "./cluster-info.ts";
import { type ClusterSettings, toSettingsConfigMaps } from "./cluster-settings.ts";

/** Keeps data that other components have added to the config maps, such as signatures. */
export async function publishCluster(
  info: ClusterInfo,
  settings: ClusterSettings,
  client: ObjectClient,
): Promise<void> {
  const maps = [toClusterInfoConfigMap(info), ...toSettingsConfigMaps(settings, endpointOf(info))];
  await Promise.all(maps.map((map) => mergeConfigMap(map, client)));
}

/**
 * Replaces the published CA certificate with a renewed certificate for the same CA. Nodes fetch the
 * renewed certificate from there.
 */
export async function publishCaCertificate(ca: string, client: ObjectClient): Promise<void> {
  const map = await ifFound(client.get(CONFIG_MAPS, CLUSTER_INFO));
  const info = map && readClusterInfo(map);
  if (!info || caCertHash(info.ca) !== caCertHash(ca)) return;
  const endMs = (pem: string): number => Date.parse(new X509Certificate(pem).validTo);
  if (endMs(info.ca) < endMs(ca))
    await mergeConfigMap(toClusterInfoConfigMap({ ...info, ca }), client);
}

/** Creates the config map, or adds its data to the existing one. */
export async function mergeConfigMap(map: ConfigMap, client: ObjectClient): Promise<void> {
  try {
    await client.patch(CONFIG_MAPS, keyOf(map), { data: map.data }, { type: "merge" });
  } catch (error) {
    if (!isApiError(error, "NotFound")) throw error;
    await client.create(CONFIG_MAPS, map);
  }
}
