import { expect, it } from "vitest";
import { hasOverlay } from "./requirements.ts";
import { missingForImages } from "./testing/shell-image.ts";

it.skipIf(missingForImages(process.env) !== undefined)(
  "hasOverlay() tries a mount if the kernel does not list overlayfs yet",
  () => {
    expect(hasOverlay("nodev\tproc\n\text4\n")).toBe(true);
  },
);
