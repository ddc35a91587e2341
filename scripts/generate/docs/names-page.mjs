// @ts-check
/** The table of all names under `sagong.dev/`. Fails unless it has exactly the names of the source. */
import { execFileSync } from "node:child_process";
import { root } from "../../lib/prepare.mjs";
import { GENERATED_NOTE, table } from "./markdown.mjs";

/** Columns: names, where they stand, who sets them, purpose. */
const ROWS = `
wait-for | pod | you | [start in order](extensions.md#start-in-order)
wait-for-port | pod | you | [wait for a port](extensions.md#wait-for-a-port)
restart-policy run-request | pod | you | [restart, stop and start as in Docker](extensions.md#dockers-restart-policies)
health-check | pod | you | [Docker's health checks](extensions.md#dockers-health-checks)
user group-add | pod | you | [users by name](extensions.md#users-by-name)
ulimits network-sysctls | pod | you | [kernel settings as in Docker](extensions.md#ulimits-and-network-sysctls)
names links hostname host-gateway | pod | you | [names of a pod](extensions.md#names-of-a-pod)
names-service | pod | you | [names that lead to a Service](extensions.md#one-address-for-all-ports)
offer-network join-network | pod | you | [share a network](extensions.md#share-a-pods-network)
copy-from-image image-volumes anonymous-volumes | pod | you | [volumes as in Docker](extensions.md#new-volumes-with-the-images-files)
volume-owners | pod | you | [owners of files](extensions.md#owners-of-secrets-and-config-maps)
backup backup-dump backup-pause backup-restore | pod | you | [backups of volumes](../operate/backups.md#in-manifests)
stays-on-full-disk | pod | you | [avoid eviction](extensions.md#stay-on-a-full-disk)
simulate | pod | you | the pod's behaviour on a [simulated node](../develop/testing.md#simulated-nodes)
restart-on-change | workload | you | [restart on new configuration](extensions.md#restart-after-a-change-of-configuration)
firewall-allow | Node | you | [admit addresses](../operate/machines.md#close-the-ports) to a closed machine
recreate | Service, Job | you | [change immutable fields](extensions.md#recreate-a-service-or-a-job)
all-ports | Service | you | [forward all ports](extensions.md#one-address-for-all-ports)
idle-timeout | autoscaler | you | time without traffic before scaling to zero; default: 5m
acme-retry | Ingress, Gateway | you | a new value retries a failed certificate order now
heartbeat-timeout | Node | you | [notice a lost node sooner](extensions.md#notice-a-lost-node-sooner)
backup-folders | Node | you | folders that may hold backups, separated by commas
without-sidecars | CSIDriver | you | [drivers without sidecars](extensions.md#storage-drivers-without-sidecars)
local | provisioner of a StorageClass | you | volumes in a node's folder
ingress | controller of an IngressClass or GatewayClass | you | the built-in ingress
pod-identity | signer of a pod certificate | you | the built-in signer for [mutual TLS](../operate/pod-certificates.md)
services | userAnnotations of a pod certificate | you | Services whose DNS names the certificate gets
Healthy | condition of a pod | node | result of the health check
BackedUp | condition of a claim | node | result of the last backup
BackupScheduled | condition of a claim | node | time of the next backup, in lastProbeTime
network-policy | label of a pod | import | selects pods for a Compose network's policy
network | label of a pod | dev | a Compose service; with a checksum after a dot, one of its networks
created-by run-by | label | dev | the project of an object; of a one-off pod
service | workload, pod | dev | the service's name in the Compose file
image revision updated-files | pod | dev, deploy | the built image; a digest of the settings; the synced files
build-inputs | image | dev, deploy | detects whether a build is current
release released-by | label | deploy | the number of a release's Secret; the project of an object
template-digest | pod | deploy | tells new pods from old ones
notified notify-test | Secret | Sagong, deploy | the deliveries to a webhook; a request for a test message
rehearsal-of | label of a Namespace | backup | the namespace whose restore is rehearsed
details | Event | Sagong | the facts of the event's message, as JSON
local-node-ports | Namespace kube-system | Sagong | the cluster runs without root, and its node ports answer at localhost
restored-at | Namespace kube-system | Sagong | the time of the cluster's last restore
ssh-destination | Node | deploy | [the server for ssh](../operate/servers.md#access)
kept-images | Namespace | deploy | images that nodes must keep
expire-images | Namespace | deploy | nodes remove the other sent images
configuration | workload, pod | Sagong | digest of the ConfigMaps and Secrets in use
on-demand | Service | Sagong | the autoscaler that scales its pods to zero
nodes-without-room | claim | Sagong | nodes where the driver had no room
lost-claims | Node | node | [claims whose files a restore has left](../operate/backups.md#files-without-a-claim)
volume-id | VolumeAttachment | Sagong | the driver's id of the volume
simulated | label and taint of a Node | Sagong | marks a simulated node
tunnel wireguard-key | Node | node | [tunnels between machines](../operate/machines.md#encryption)
simulated-settings | Node | Sagong | the last settings of a simulated node
machine certificates | Node | Sagong | the machine's id; the serial numbers of its certificates
restart restarting restarted restart-failed service-restart | Node | Sagong | request and progress of a machine's restart
leave left | Node | Sagong | request and end of a machine's removal
objects | extension of a kubeconfig | Sagong | address of the gRPC object service
ssh | extension of a kubeconfig | Sagong | servers through which commands reach a closed API
controller | label | operator | the controller that owns the object
touched | any object | operator tests | simulates another program's change
agent sandbox container | runtime's record | node | the owning agent, and its configuration
resources pod-limits complete-health-check | runtime's record | node | limits and health check in effect
retries spare-retries boot-id restart-backoff-ms crashing-since-ms | runtime's record | node | state of a container's restarts`;

/** @returns {string} */
export function namesPage() {
  const rows = ROWS.trim()
    .split("\n")
    .map((row) => row.split(" | "));
  checkNames(rows.flatMap(([names = ""]) => names.split(" ")));
  const cells = rows.map(([names = "", ...rest]) => [
    names.replaceAll(/\S+/g, "`$&`").replaceAll(" ", ", "),
    ...rest,
  ]);
  return [
    "# Names under sagong.dev/",
    GENERATED_NOTE,
    "Each name has the prefix `sagong.dev/`. It is an annotation unless the table says otherwise.",
    table(["name", "where", "set by", "purpose"], cells),
  ].join("\n\n");
}

/** @param {readonly string[]} listed */
function checkNames(listed) {
  const pattern = String.raw`[=:] "sagong\.dev/[A-Za-z0-9-]+"`;
  const words = ["grep", "--untracked", "-ohE", pattern, "--", "packages/*/src/*", ":!*.test.ts"];
  const found = execFileSync("git", words, { cwd: root, encoding: "utf8" });
  const declared = new Set(found.match(/(?<=\/)[\w-]+/g));
  const faults = [
    ...[...declared].filter((name) => !listed.includes(name)).map((name) => `add ${name}`),
    ...listed.filter((name) => !declared.has(name)).map((name) => `remove ${name}`),
  ];
  if (faults.length > 0)
    throw new Error(`names-page.mjs differs from the source: ${faults.join(", ")}`);
}
