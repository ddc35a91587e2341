/** Tests annotations of the maximum size. A worse-than-linear algorithm would take minutes. */
import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { containerUser } from "../../../node/src/agent/pod/security-context.ts";
import { imageUser } from "../../../node/src/agent/runtime/oci/spec/image-user.ts";
import { GROUP_ADD, VOLUME_OWNERS } from "../annotations/index.ts";
import { dockerIsolationOf } from "./container-settings.ts";
import { fileOwnerOf } from "./file-owner.ts";

const NAMES = Array.from({ length: 20_000 }, (_, at) => `n${at}`);

it("finds many groups in the long group file of an image", () => {
  const container = { name: "c" };
  const pod: Pod = {
    metadata: { annotations: { [GROUP_ADD]: NAMES.join(",") } },
    spec: { containers: [container] },
  };
  const group = [...NAMES, "n0"].map((name, at) => `${name}:x:${at}:`).join("\n");
  const { groups } = imageUser(
    "",
    containerUser(pod, container, dockerIsolationOf(pod, container)),
    { passwd: "", group },
  );
  expect(groups).toEqual([...NAMES.keys()]);
});

it("finds the owner among many volumes", () => {
  const pod: Pod = {
    metadata: { annotations: { [VOLUME_OWNERS]: NAMES.map(() => "n0=0:0").join(",") } },
    spec: { containers: [], volumes: NAMES.map((name) => ({ name, secret: {} })) },
  };
  const [first, ...others] = NAMES.map((name) => fileOwnerOf(pod, name));
  expect([first, new Set(others)]).toEqual([{ uid: 0, gid: 0 }, new Set([undefined])]);
});
