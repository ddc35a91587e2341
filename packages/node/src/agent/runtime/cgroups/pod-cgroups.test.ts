import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { addContainerGroup } from "./pod-cgroups.ts";

it("sets memory.oom.group only on container cgroups", () => {
  const root = mkdtempSync(join(tmpdir(), "sagong-pod-groups-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const places = ["top", "top/besteffort", "top/besteffort/podu", "top/besteffort/podu/c"];
  for (const place of places) {
    mkdirSync(join(root, place), { recursive: true });
    writeFileSync(join(root, place, "cgroup.controllers"), "cpu memory\n");
    writeFileSync(join(root, place, "memory.oom.group"), "0");
  }
  const recordOf = (name: string, place: string): string => {
    mkdirSync(join(root, name));
    writeFileSync(join(root, name, "groups"), `${join(root, place)}\n`);
    return join(root, name);
  };
  const podFolder = recordOf("pod", "top/besteffort/podu");
  mkdirSync(join(root, "container"));
  addContainerGroup(join(root, "container"), { podFolder, id: "c", limits: {} });
  const texts = places.map((place) => readFileSync(join(root, place, "memory.oom.group"), "utf8"));
  expect(texts).toEqual(["0", "0", "0", "1"]);
});
