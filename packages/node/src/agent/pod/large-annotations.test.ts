/** Tests annotations of the maximum size. A worse-than-linear algorithm would take minutes. */
import { GROUP_ADD, VOLUME_OWNERS } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { imageUser } from "../runtime/oci/spec/image-user.ts";
import { containerUser } from "./security-context.ts";
import { volumeOwner } from "./volumes/volume-owner.ts";

const NAMES = Array.from({ length: 20_000 }, (_, at) => `n${at}`);

it("finds many groups in the long group file of an image", () => {
  const container = { name: "c" };
  const pod: Pod = {
    metadata: { annotations: { [GROUP_ADD]: NAMES.join(",") } },
    spec: { containers: [container] },
  };
  const group = [...NAMES, "n0"].map((name, at) => `${name}:x:${at}:`).join("\n");
  const { groups } = imageUser("", containerUser(pod, container), { passwd: "", group });
  expect(groups).toEqual([...NAMES.keys()]);
});

it("finds the owner among many volumes", () => {
  const pod: Pod = {
    metadata: { annotations: { [VOLUME_OWNERS]: NAMES.map(() => "n0=0:0").join(",") } },
    spec: { containers: [], volumes: NAMES.map((name) => ({ name, secret: {} })) },
  };
  const owner = process.geteuid?.() === 0 ? { uid: 0, gid: 0 } : undefined;
  const [first, ...others] = NAMES.map((name) => volumeOwner(pod, name));
  expect([first, new Set(others)]).toEqual([owner, new Set([undefined])]);
});
