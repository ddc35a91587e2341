/** Publishes the cluster's address and the settings that nodes need to join. */
import { X509Certificate } from "node:crypto";
import { CONFIG_MAPS, ifFound, isApiError, keyOf } from "@sagong/api";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import {
  authorityHash,
  CLUSTER_INFO,
  type ClusterInfo,
  endpointOf,
  readClusterInfo,
  writeClusterInfo,
} from "./cluster-info.js";
import { type ClusterSettings, writeSettings } from "./cluster-settings.js";

/** Keeps data that other components have added to the config maps, such as signatures. */
export async function publishCluster(
  info: ClusterInfo,
  settings: ClusterSettings,
  client: ObjectClient,
): Promise<void> {
  const maps = [writeClusterInfo(info), ...writeSettings(settings, endpointOf(info))];
  await Promise.all(maps.map((map) => mergeConfigMap(map, client)));
}

/**
 * Replaces the published CA certificate with a renewed certificate for the same CA. Nodes fetch the
 * renewed certificate from there.
 */
export async function publishAuthority(ca: string, client: ObjectClient): Promise<void> {
  const map = await ifFound(client.get(CONFIG_MAPS, CLUSTER_INFO));
  const info = map && readClusterInfo(map);
  if (!info || authorityHash(info.ca) !== authorityHash(ca)) return;
  const endMs = (pem: string): number => Date.parse(new X509Certificate(pem).validTo);
  if (endMs(info.ca) < endMs(ca)) await mergeConfigMap(writeClusterInfo({ ...info, ca }), client);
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
