import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { diskFiles, findApplyErrors, manifestText, prepareForReapply } from "@sagong/apps/project";
import { parseManifests } from "@sagong/client/objects";
import { importFiles } from "@sagong/compose";
import { expect, it, onTestFinished } from "vitest";
import { writeOddProject } from "../testing/odd-projects.ts";

/** `npm run verify -- import-projects --generated N` tries more projects, and also uses kubectl. */
const PROJECTS = 20;

it("prints manifests that the API accepts for projects with odd names and values", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-odd-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const all = Array.from({ length: PROJECTS }, (_, seed) => {
    writeOddProject(folder, seed);
    const paths = [join(folder, "compose.yaml")];
    const choice = { paths, files: diskFiles(undefined), environment: {}, profiles: [] };
    const files = prepareForReapply(importFiles(choice).files);
    const objects = files.flatMap((file) => file.objects);
    const read = files
      .flatMap((file) => parseManifests(manifestText(file), file.name))
      .map((one) => (one instanceof Error ? one : one.object));
    expect(JSON.stringify(read), `seed ${seed}`).toBe(JSON.stringify(objects));
    const names = objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
    // The cluster's own Service counts as a duplicate.
    names.push("Service/kubernetes");
    expect(names, `seed ${seed}`).toEqual([...new Set(names)]);
    return objects;
  });
  expect(await findApplyErrors(all.flat())).toEqual([]);
});
