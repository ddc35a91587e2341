/**
 * A node looks an image up whenever a container starts. By then another checkout, or `sagong deploy`,
 * may have built the same name. So pods use a second tag that only their project has. Pure.
 */
import { digestOf } from "../project/build/build-inputs.ts";
import type { ProjectLocation } from "./projects/project-process.ts";

export function ownImageName(image: string, { dataDir, namespace }: ProjectLocation): string {
  const hasTag = /:[^/]*$/.test(image);
  return `${image}${hasTag ? "-" : ":"}sagong-${digestOf([dataDir, namespace]).slice(0, 8)}`;
}

/** The name in the Compose file. */
export function plainImageName(image: string): string {
  return image.replace(/[-:]sagong-[a-f\d]{8}$/, "");
}
