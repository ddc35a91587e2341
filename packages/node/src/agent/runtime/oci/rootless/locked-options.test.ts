import { describe, expect, it } from "vitest";
import { lockedOptions } from "./locked-options.ts";

const MOUNTS = `22 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw
30 22 254:1 / /home rw,nosuid,nodev,relatime shared:9 - ext4 /dev/vdb rw
31 22 254:2 / /home/a\\040b rw,noexec - ext4 /dev/vdc rw
32 22 254:3 / /home rw,nosuid - ext4 /dev/vdd rw
`;

describe("lockedOptions()", () => {
  it.each([
    ["/var/lib", []],
    ["/homeless", []],
    ["/home/user/.sagong", ["nosuid"]],
    ["/home/a b/c", ["noexec"]],
  ])("for %s returns %j", (path, options) => {
    expect(lockedOptions(path, MOUNTS)).toEqual(options);
  });
});
