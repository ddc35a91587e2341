/** `sagong image ls`: docker's columns, and the platform of each image. */
import { humanDuration } from "@sagong/api/meta";
import { humanBytes } from "@sagong/base";
import { type Command, formatReport, styleOf } from "@sagong/base/terminal";
import {
  familiarName,
  hostPlatform,
  ImageError,
  type NamedImage,
  type OpenedImage,
  platformText,
  shortDigest,
} from "@sagong/node/images";
import { printJson, type ReportFlags, reportFormatOption } from "../report-format.ts";
import { type ImageSession, imageSubcommand } from "./run-image-command.ts";

interface Flags extends ReportFlags {
  readonly quiet?: boolean;
  readonly json?: boolean;
}

const COLUMNS = ["REPOSITORY", "TAG", "IMAGE ID", "PLATFORM", "CREATED", "SIZE"];
const NONE = "<none>";

export const listCommand: Command = imageSubcommand<Flags>({
  name: "ls",
  about: "List the images on this machine.",
  examples: ["sagong image ls", "sagong image ls --json"],
  declare: (program) =>
    program
      .option("-q, --quiet", "print only image IDs")
      .option("--json", "print one JSON object per line, with full names and digests")
      .addOption(reportFormatOption()),
  run: async (session, _, { quiet, json, output }) => {
    const { store, io, clock } = session;
    const images = shownImages(await store.list());
    if (quiet) {
      const ids = new Set(images.map(({ target }) => shortDigest(target.digest)));
      for (const id of ids) io.out(`${id}\n`);
      return;
    }
    const rows: (readonly string[])[] = [];
    const records: object[] = [];
    for (const image of images) {
      const opened = await tryOpenImage(session, image);
      const bytes = await store.sizeOf(image.target);
      records.push(toJsonRecord(image, opened, bytes));
      rows.push(rowOf(image, opened, { bytes, nowMs: clock.wallMs() }));
    }
    if (output === "json") printJson(io, { images: records });
    else if (json) for (const record of records) io.out(`${JSON.stringify(record)}\n`);
    else io.out(formatReport([COLUMNS, ...rows], styleOf(io)));
  },
});

/**
 * The images to list. A pulled image has both a tag and a name by digest. The name by digest is
 * only shown if the tag has moved to another image.
 */
function shownImages(images: readonly NamedImage[]): readonly NamedImage[] {
  const tagged = images.filter(({ name }) => !name.includes("@"));
  const has = new Set(tagged.map(({ target }) => target.digest));
  const untagged = images.filter(
    ({ name, target }) => name.includes("@") && !has.has(target.digest),
  );
  return [...tagged, ...untagged].toSorted((one, other) => (one.name < other.name ? -1 : 1));
}

/**
 * Opens an image. Returns undefined if the image is damaged or has no variant for this machine.
 * Such an image is still listed, so that users can remove it.
 */
async function tryOpenImage(
  { store }: ImageSession,
  { name, target }: NamedImage,
): Promise<OpenedImage | undefined> {
  try {
    return await store.readImage(target, hostPlatform(), name);
  } catch (error) {
    if (error instanceof ImageError) return undefined;
    throw error;
  }
}

function rowOf(
  { name, target }: NamedImage,
  opened: OpenedImage | undefined,
  { bytes, nowMs }: { readonly bytes: number; readonly nowMs: number },
): readonly string[] {
  const [, repository = name, tag = NONE] = /^(.+?)(?::([^:/@]+))?(?:@.*)?$/.exec(name) ?? [];
  const createdMs = Date.parse(opened?.config.created ?? "");
  return [
    familiarName(repository),
    tag,
    shortDigest(target.digest),
    platformOf(opened) ?? NONE,
    Number.isNaN(createdMs) ? NONE : `${humanDuration(nowMs - createdMs)} ago`,
    humanBytes(bytes),
  ];
}

function platformOf(opened: OpenedImage | undefined): string | undefined {
  if (!opened) return undefined;
  const { os = "linux", architecture = "", variant } = opened.config;
  return platformText({ os, architecture, variant });
}

function toJsonRecord(image: NamedImage, opened: OpenedImage | undefined, bytes: number): object {
  const { name, target } = image;
  return {
    name,
    digest: target.digest,
    platform: platformOf(opened),
    created: opened?.config.created,
    bytes,
  };
}
