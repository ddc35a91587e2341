/** Finds what an environment has in common with production. Pure. */
import { BACKUP, BACKUP_CREDENTIALS } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { podTemplateOf } from "../../project/object-kinds.ts";

type Objects = readonly KubeObject[];

/** Describes each thing that both want and only one can have, with the cure. */
export function findConflicts(own: Objects, production: Objects): readonly string[] {
  const taken = production.flatMap(claimsOf);
  return [...new Set(own.flatMap(claimsOf))].filter((claim) => taken.includes(claim));
}

/** The names of the secrets that have the same value in both. The objects must be normalized. */
export function findSharedSecrets(own: Objects, production: Objects): readonly string[] {
  const known = secretEntries(production);
  const shared = secretEntries(own).filter(
    ([name, value]) =>
      value !== "" && known.some((other) => other[0] === name && other[1] === value),
  );
  return [...new Set(shared.map(([name]) => name))];
}

function claimsOf(object: KubeObject): readonly string[] {
  if (object.kind === "Ingress") {
    const { rules = [] } = (object as Ingress).spec ?? {}; // The kind determines the type.
    return rules.map(({ host }) =>
      host === undefined
        ? "port 80: set x-domain, or publish another port with ports: !override and x-publish"
        : `the domain ${host}: set x-domain: !override OTHER, and change labels that name it`,
    );
  }
  const { containers = [], volumes = [], hostNetwork } = podTemplateOf(object)?.spec ?? {};
  const ports = containers.flatMap((one) => one.ports ?? []).filter(({ hostPort }) => hostPort);
  const folders = containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts.filter(({ readOnly }) => !readOnly))
    .flatMap(({ name }) => volumes.find((one) => one.name === name)?.hostPath?.path ?? []);
  return [
    ...ports.map(
      ({ hostPort }) =>
        `port ${hostPort}: set x-publish: !override [OTHER], or x-publish: !reset []`,
    ),
    ...folders.map((path) => `the servers' path ${path}: mount another one, or mount it read-only`),
    ...(hostNetwork ? [`the ports of ${object.metadata.name}: set network_mode: !reset null`] : []),
  ];
}

/** The Secret of `x-backup` also has plain settings. */
function secretEntries(objects: Objects): readonly (readonly [string, string])[] {
  const backups = objects.map((one) => podTemplateOf(one)?.metadata?.annotations?.[BACKUP]);
  const secrets: readonly Secret[] = objects.filter(({ kind }) => kind === "Secret");
  return secrets.flatMap(({ metadata, data = {} }) =>
    Object.entries(data).filter(
      ([name]) =>
        !backups.includes(metadata.name) || BACKUP_CREDENTIALS.some((one) => one === name),
    ),
  );
}
