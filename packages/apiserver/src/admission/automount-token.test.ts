import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import { expect, it } from "vitest";
import { wantsToken, withTokenVolume } from "./automount-token.ts";

const PLACE = "/var/run/secrets/kubernetes.io/serviceaccount";
const newName = (base: string): string => `${base}x`;

it("withTokenVolume() mounts the token in all containers that have no mount at that path", () => {
  const own = { name: "own", mountPath: PLACE };
  const spec = withTokenVolume(
    {
      volumes: [{ name: "own", emptyDir: {} }],
      initContainers: [{ name: "a" }],
      containers: [{ name: "b", volumeMounts: [own] }, { name: "c" }],
    },
    newName,
  );
  const mount = { name: "kube-api-access-x", mountPath: PLACE, readOnly: true };
  expect(spec.volumes?.map(({ name }) => name)).toEqual(["own", "kube-api-access-x"]);
  expect(
    [...(spec.initContainers ?? []), ...spec.containers].map((one) => one.volumeMounts),
  ).toEqual([[mount], [own], [mount]]);
  // A copy of a pod's manifest already contains the volume.
  const copy = { ...spec, containers: [{ name: "b" }] };
  expect(withTokenVolume(copy, () => "other").volumes).toEqual(spec.volumes);
});

it("wantsToken() checks the pod, then its service account", () => {
  const pod = (automountServiceAccountToken?: boolean) => ({
    metadata: {},
    spec: { containers: [], automountServiceAccountToken },
  });
  const account = (automountServiceAccountToken?: boolean) => ({
    metadata: {},
    automountServiceAccountToken,
  });
  const compose = { metadata: { annotations: { "sagong.dev/revision": "1" } } };
  expect(wantsToken(compose, account(), API_SERVER_ADD_ONS)).toBe(false);
  expect(wantsToken(compose, account(true), API_SERVER_ADD_ONS)).toBe(true);
  expect(wantsToken(pod(), undefined)).toBe(true);
  expect(wantsToken(pod(), account(false))).toBe(false);
  expect(wantsToken(pod(true), account(false))).toBe(true);
  expect(wantsToken(pod(false), account(true))).toBe(false);
});
