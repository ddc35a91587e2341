import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { MOUNT_INFO, mountsBelow } from "./mount-table.ts";
import { checkNoMounts, REMOVE_TREE_SHELL, removeTreeSync } from "./remove-tree.ts";

function makeRoot(): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "sagong-remove-")));
  onTestFinished(() => removeTreeSync(root));
  return root;
}

/** A line as the kernel writes it. */
function mountLine(place: string): string {
  const octal = (one: string): string => `\\${one.charCodeAt(0).toString(8).padStart(3, "0")}`;
  return `36 35 8:1 /project ${place.replaceAll(/[ \t\n\\]/g, octal)} rw - ext4 /dev/sda1 rw\n`;
}

it.each(["a", "a 1", "a\t1", "a\n", "a\\c", "a\\040", "a - b", "[a]*%s$'\""])(
  "mountsBelow() and remove_tree find the mounts in a folder named %j, and no others",
  (name) => {
    const root = makeRoot();
    const folder = join(root, name);
    mkdirSync(folder);
    symlinkSync(root, join(root, "link"));
    const script = `${REMOVE_TREE_SHELL.replaceAll(MOUNT_INFO, '"$0"')}remove_tree "$1"`;
    const tryWith = (place: string) => {
      const table = mountLine("/") + mountLine(place);
      writeFileSync(join(root, "table"), table);
      const { status } = spawnSync("/bin/sh", [
        "-c",
        script,
        join(root, "table"),
        join(root, "link", name),
      ]);
      return { mounts: mountsBelow(folder, table), status, isKept: existsSync(folder) };
    };
    for (const place of [folder, join(folder, name)])
      expect(tryWith(place)).toEqual({ mounts: [place], status: 1, isKept: true });
    expect(tryWith(`${folder}-beside`)).toEqual({ mounts: [], status: 0, isKept: false });
  },
);

it.skipIf(!existsSync(MOUNT_INFO))(
  "checkNoMounts() resolves links above the path, but not the path itself",
  () => {
    const link = join(makeRoot(), "link");
    symlinkSync("/proc", link);
    expect(() => checkNoMounts(`${link}/.`)).toThrow("is mounted; unmount it first");
    expect(() => checkNoMounts(link)).not.toThrow();
    expect(() => checkNoMounts(join(link, "missing"))).not.toThrow();
  },
);
