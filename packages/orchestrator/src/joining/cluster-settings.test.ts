import { expect, it } from "vitest";
import { type ClusterSettings, readSettings, toSettingsConfigMaps } from "./cluster-settings.ts";

const SETTINGS: ClusterSettings = {
  podIps: "10.244.0.0/16",
  serviceIps: "10.96.0.0/16",
  dnsDomain: "cluster.local",
  clusterDns: ["10.96.0.10"],
  loadBalancerIps: "198.18.0.0/24",
};
function roundTripSettings(settings: ClusterSettings, endpoint: string): ClusterSettings {
  const [kubeadm, kubelet] = toSettingsConfigMaps(settings, endpoint);
  return readSettings(kubeadm ?? { metadata: {} }, kubelet ?? { metadata: {} });
}

it("readSettings() round-trips, and distinguishes a load balancer from a machine", () => {
  expect(roundTripSettings(SETTINGS, "10.0.0.1:6443")).toEqual(SETTINGS);
  const named = { ...SETTINGS, certSans: ["api.example.com", "fd00::9"] };
  expect(roundTripSettings(named, "10.0.0.1:6443")).toEqual(named);
  for (const loadBalancer of ["api.example.com:443", "[fd00::9]:6443"]) {
    expect(roundTripSettings(named, loadBalancer)).toEqual({ ...named, loadBalancer });
  }
});
